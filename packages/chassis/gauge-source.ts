import { Gauge, type Registry } from 'prom-client';
import type { Clock } from './clock.ts';
import { shareRead } from './share-read.ts';

type Read = () => Promise<unknown>;

const readsOf = new WeakMap<Registry, Map<string, Set<Read>>>();

/**
 * Shares a read from a server among the gauges of one scrape, and reports whether it works. A gauge must be absent while
 * the read gives undefined, since its last value would hide the outage.
 * @param source names the read in `metrics_source_readable`, such as `outbox`
 */
export function readForGauges<Result>(
  { clock, metrics }: { clock: Pick<Clock, 'sleep'>; metrics: Registry },
  source: string,
  read: () => Promise<Result>,
): () => Promise<Result | undefined> {
  return watchGaugeSource(metrics, source, shareRead(clock, read));
}

/** Reports a read that is shared already, and gives undefined when it fails. */
export function watchGaugeSource<Shared extends Read>(metrics: Registry, source: string, read: Shared): Shared {
  const reads = readsOf.getOrInsertComputed(metrics, () => registerGauge(metrics));
  reads.getOrInsert(source, new Set()).add(read);
  return read;
}

function registerGauge(metrics: Registry): Map<string, Set<Read>> {
  const reads = new Map<string, Set<Read>>();
  new Gauge({
    name: 'metrics_source_readable',
    help: 'Whether this scrape could read the figures of a source: 1, or 0 while its gauges are absent.',
    labelNames: ['source'],
    registers: [metrics],
    async collect() {
      const asking = [...reads].map(async ([source, all]) => {
        const results = await Promise.all([...all].map((read) => read()));
        this.set({ source }, results.includes(undefined) ? 0 : 1);
      });
      await Promise.all(asking);
    },
  });
  return reads;
}
