import { servePlatform } from '@tradewind/embedded/serve.ts';
import { serveUntilSignal } from '@tradewind/host/serve-until-signal.ts';
import { shopFile } from './file.ts';

// `make start`
await serveUntilSignal((terminal) => servePlatform(shopFile, process.env, terminal));
