import { readFileSync } from 'node:fs';
import { runGateway } from '@tradewind/gateway/run.ts';
import type { GatewayManifest } from '@tradewind/gateway/service.ts';

// The manifest is read as a file, so that the gateway's image needs no code of the shop.
const manifest = readFileSync(new URL('../shop/manifest.json', import.meta.url), 'utf8');
await runGateway(JSON.parse(manifest) as GatewayManifest, process.env);
