import { serveUntilSignal } from '@tradewind/run/os/serve-until-signal.ts';
import { servePlatform } from '@tradewind/run/start/command.ts';
import { shopFile } from './file.ts';

// The entry point of `make start`, which runs the shop in one process.
await serveUntilSignal((terminal) => servePlatform(shopFile, process.env, terminal));
