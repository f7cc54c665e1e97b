import { serveCompose } from '@tradewind/compose/serve.ts';
import { serveUntilSignal } from '@tradewind/host/serve-until-signal.ts';
import { shopFile } from './file.ts';

// The entry point of `make up-compose`, which runs the shop on servers in containers.
await serveUntilSignal((terminal) => serveCompose(shopFile, process.env, terminal));
