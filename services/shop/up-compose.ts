import { serveCompose } from '@tradewind/compose/serve.ts';
import { serveUntilSignal } from '@tradewind/host/serve-until-signal.ts';
import { shopFile } from './file.ts';

// `make up-compose`
await serveUntilSignal((terminal) => serveCompose(shopFile, process.env, terminal));
