import { serveCompose } from '@tradewind/run/compose/serve.ts';
import { serveUntilSignal } from '@tradewind/run/os/serve-until-signal.ts';
import { shopFile } from './file.ts';

// The entry point of `make up-compose`, which runs the shop on servers in containers.
await serveUntilSignal((terminal) => serveCompose(shopFile, process.env, terminal));
