import { port, processConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { identityConfig } from '../token-issuer.ts';

/** Environment variables of the console's process, in addition to those of its connections. */
export const config = z.object({
  ...processConfig,
  ...identityConfig,
  GATEWAY_URL: z.url('must be a URL').transform((url) => url.replace(/\/$/, '')),
  TRACES_PORT: port
    .optional()
    .describe('Port that takes traces from a collector, by OTLP over HTTP as JSON. Without it, the console shows none'),
  TRACES_PEERS: z
    .string()
    .regex(/^[^:/]+:\d+$/, 'must be host:port')
    .optional()
    .describe('`host:port` of a name with the addresses of all consoles, each of which gets a part of the traces'),
});
