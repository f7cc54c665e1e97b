import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { isScheduledJob } from './scheduled.ts';

/** A Job shows its breach for this long, so that each replica of Prometheus finds the pod and reads it. */
const SHOWN_MS = 120_000;

/** The metric by which a Job of the ledger reports a breach without failing. */
export interface BreachGauge {
  /** Shows a breach for a while. @returns whether the Job may succeed, as a scheduled one may once the breach was read. */
  report(): Promise<boolean>;
  close(): void;
}

/**
 * Serves the gauge, if the chart has given the pod a port for it. Open it before the check, or Prometheus takes the pod for a
 * target that is down.
 */
export async function openBreachGauge(
  { TRADEWIND_JOB: job, TRADEWIND_BREACH_PORT: port }: Record<string, string | undefined>,
  clock: Pick<Clock, 'now' | 'sleep'>,
): Promise<BreachGauge | undefined> {
  if (!job || !port) return undefined;
  let [isBreached, wasRead] = [false, false];
  const server = createServer(({ url }, response) => {
    if (url !== '/metrics') return void response.writeHead(404).end();
    wasRead ||= isBreached;
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    response.end(`# TYPE ledger_job_breached gauge\nledger_job_breached{job_name="${job}"} ${Number(isBreached)}\n`);
  });
  await once(server.listen(Number(port)), 'listening');
  return {
    async report() {
      if (!isScheduledJob(job, clock.now())) return false;
      isBreached = true;
      await clock.sleep(SHOWN_MS);
      return wasRead;
    },
    close: () => server.close().closeAllConnections(),
  };
}
