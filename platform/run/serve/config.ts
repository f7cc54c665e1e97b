import { admissionConfig } from '@tradewind/gateway/config.ts';
import { port, processConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { startsConfig } from '../assembly/start-limits.ts';

const { LOG_LEVEL, START_WITHIN_MS, DRAIN_MS, STOP_WITHIN_MS } = processConfig;

/** The variables of the process that `tradewind serve` runs, besides those of the database, the gateway and the services. */
export const serveConfig = {
  PORT: port.default(8080).describe('Port of the API, `/health/live` and `/health/ready`; 0 picks a free one'),
  HOST: z.string().default('::').describe('Address to listen on; `::` is every address of IPv6 and IPv4'),
  ADMIN_PORT: port
    .optional()
    .describe(
      'Port of `/metrics`, the probes, `/status` and `/log-levels`, which clients must not reach. Default: none',
    ),
  CONSOLE: z
    .enum(['on', 'off'], 'must be on or off')
    .default('off')
    .describe("Serve the console at `/console`, for callers with an operator's token"),
  ...startsConfig,
  LOG_LEVEL,
  START_WITHIN_MS,
  DRAIN_MS,
  STOP_WITHIN_MS,
};

export const serveSchema = z.object({ ...serveConfig, ...admissionConfig });
export type ServeConfig = z.infer<typeof serveSchema>;
