import { servePlatform } from '@tradewind/start/command.ts';
import { serveUntilSignal } from '@tradewind/host/serve-until-signal.ts';
import { shopFile } from './file.ts';

// The entry point of `make start`, which runs the shop in one process.
await serveUntilSignal((terminal) => servePlatform(shopFile, process.env, terminal));
