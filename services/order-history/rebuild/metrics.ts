import type { Clock } from '@tradewind/chassis/clock.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import { progressOf } from '@tradewind/views/rebuild/state.ts';
import { Gauge, type Registry } from 'prom-client';
import type { Generations } from '../read-model/generations.ts';

/** Registers the gauges for a rebuild that is in progress. */
export function registerRebuildMetrics(
  registry: Registry,
  generations: Generations,
  worker: { builds: boolean },
  clock: Clock,
): void {
  const read = shareRead(clock, async () => (await generations.loadState()).state);
  const registers = [registry];
  new Gauge({
    name: 'tradewind_history_rebuild_running',
    help: 'Whether the read model is being rebuilt: 1, or 0. All replicas report the same.',
    registers,
    async collect() {
      const rebuild = await read();
      if (rebuild) this.set(rebuild.state === 'running' ? 1 : 0);
    },
  });
  new Gauge({
    name: 'tradewind_history_rebuild_progress',
    help: 'Part of the log that the rebuild in progress has folded, from 0 to 1; 0 where there is none. All replicas report the same.',
    registers,
    async collect() {
      const rebuild = await read();
      if (rebuild) this.set(progressOf(rebuild));
    },
  });
  new Gauge({
    name: 'tradewind_history_rebuild_leader',
    help: 'Whether this process does the rebuild: 1 for one of the replicas at most.',
    registers,
    collect() {
      this.set(worker.builds ? 1 : 0);
    },
  });
}
