import path from 'node:path';
import { withLogLevels } from '@tradewind/chassis/http/log-levels.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { withStatus } from '@tradewind/chassis/http/status.ts';
import type { LogLevels } from '@tradewind/chassis/log-levels.ts';
import { Readiness } from '@tradewind/chassis/readiness.ts';
import { readServiceReport } from '@tradewind/chassis/service-report.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Registry } from 'prom-client';

/** Creates the handler of `/status` and `/log-levels` for a process that runs all services. */
export function createAdminHandler(
  served: { service: Service; metrics: Registry }[],
  levels: LogLevels,
  { file }: System & { file?: string },
): Handler {
  const reports = Object.fromEntries(
    served.map(({ service, metrics }) => {
      const readiness = new Readiness(service, clock);
      return [service.name, async () => readServiceReport(metrics, await readiness.missing())];
    }),
  );
  const notFound = () => Promise.resolve({ status: 404, headers: {}, body: '' });
  return withStatus(withLogLevels(notFound, levels), reports, file && path.basename(file));
}
