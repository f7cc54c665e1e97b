import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { readForGauges } from '@tradewind/chassis/gauge-source.ts';
import { Gauge } from 'prom-client';
import { STATUSES } from '../../commands/runtime/backlog/state.ts';
import type { Standing } from './standing.ts';

type Sample = [state: string | undefined, value: number];

/** Registers the gauges of a service's workers. All its processes report the same. */
export function registerWorkerMetrics(
  readStandings: () => Promise<Standing[]>,
  { clock, metrics }: ServiceRuntime,
): void {
  const read = readForGauges({ clock, metrics }, 'workers', readStandings);
  const register = (name: string, help: string, labelNames: string[], samplesOf: (standing: Standing) => Sample[]) =>
    new Gauge({
      name,
      help,
      labelNames,
      registers: [metrics],
      async collect() {
        const standings = (await read()) ?? [];
        this.reset();
        for (const standing of standings)
          for (const [state, value] of samplesOf(standing))
            this.set({ worker: standing.report.worker, ...(state && { state }) }, value);
      },
    });
  register(
    'worker_state',
    'Is 1 for the state of a worker: running, probing a provider that is down, held by its provider, or paused.',
    ['worker', 'state'],
    ({ report }) => STATUSES.map((state) => [state, Number(report.status === state)]),
  );
  register(
    'worker_commands',
    'Commands that have left the queue of a worker: those that are running, and the others by what they wait for.',
    ['worker', 'state'],
    ({ report, running }) => [['running', running], ...Object.entries(report.waiting?.for ?? {})],
  );
  register(
    'worker_commands_oldest_seconds',
    'How long the oldest command of a worker has been waiting.',
    ['worker'],
    ({ report: { waiting }, now }) => [[undefined, waiting ? Math.max(0, now - Date.parse(waiting.since)) / 1_000 : 0]],
  );
}
