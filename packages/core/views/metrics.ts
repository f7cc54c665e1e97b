import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { readForGauges } from '@tradewind/chassis/gauge-source.ts';
import { TracedHistogram } from '@tradewind/chassis/traced-histogram.ts';
import { Counter, Gauge, type Registry } from 'prom-client';
import { Staleness } from './consumer/staleness.ts';
import type { Folded } from './fold/changes.ts';
import { progressOf, type RebuildState } from './rebuild/state.ts';

const DELAY_BUCKETS = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300];
const WAIT_BUCKETS = [0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];

interface Built {
  isBuilt: boolean;
  rebuild: RebuildState;
}

/** The metrics of all views of a process. Lag and parked records are those of each view's consumer group. */
export class ViewMetrics {
  readonly #clock: ServiceRuntime['clock'];
  readonly #registry: Registry;
  readonly #events: Counter;
  readonly #waits: Counter;
  readonly #waitSeconds: TracedHistogram<string>;
  readonly #delaySeconds: TracedHistogram<string>;
  readonly #stalenesses = new Map<string, Staleness>();
  readonly #generations = new Map<string, () => Promise<Built | undefined>>();

  constructor({ metrics, clock }: ServiceRuntime) {
    this.#clock = clock;
    this.#registry = metrics;
    this.#events = new Counter({
      name: 'view_events_total',
      help: 'Records that a view took: applied, skipped without a handler, a duplicate, or rebuilt into a new generation.',
      labelNames: ['view', 'outcome'],
      registers: [metrics],
    });
    this.#waits = new Counter({
      name: 'view_waits_total',
      help: 'Reads that waited for a write: it arrived, or the view stayed behind.',
      labelNames: ['view', 'outcome'],
      registers: [metrics],
    });
    this.#waitSeconds = new TracedHistogram(
      {
        name: 'view_wait_seconds',
        help: 'How long reads have waited for a write, until it arrived or they gave up.',
        labelNames: ['view'],
        buckets: WAIT_BUCKETS,
      },
      metrics,
    );
    this.#delaySeconds = new TracedHistogram(
      {
        name: 'view_delay_seconds',
        help: "Time from a record's append to the log until the view has it, for the oldest record of each batch.",
        labelNames: ['view'],
        buckets: DELAY_BUCKETS,
      },
      metrics,
    );
    registerStaleness(metrics, this.#stalenesses);
    this.#gauge(metrics, {
      name: 'view_built',
      help: 'Whether the version of a view that this process runs has a live generation: 1, or 0.',
      of: ({ isBuilt }) => (isBuilt ? 1 : 0),
    });
    this.#gauge(metrics, {
      name: 'view_rebuild_running',
      help: 'Whether a generation of a view is being built: 1, or 0. All replicas of a version report the same.',
      of: ({ rebuild }) => (rebuild.state === 'running' ? 1 : 0),
    });
    this.#gauge(metrics, {
      name: 'view_rebuild_progress',
      help: 'Part of the log that the build in progress has folded, from 0 to 1; 0 where there is none.',
      of: ({ rebuild }) => progressOf(rebuild),
    });
  }

  add(view: string, read: () => Promise<Built>): void {
    this.#generations.set(view, readForGauges({ clock: this.#clock, metrics: this.#registry }, 'views', read));
    for (const outcome of ['applied', 'skipped', 'duplicate', 'rebuilt']) this.#events.inc({ view, outcome }, 0);
    for (const outcome of ['arrived', 'behind']) this.#waits.inc({ view, outcome }, 0);
    this.#waitSeconds.zero({ view });
  }

  trackStaleness(view: string): Staleness {
    this.#delaySeconds.zero({ view });
    const staleness = new Staleness(this.#clock, this.#delaySeconds.labels({ view }));
    this.#stalenesses.set(view, staleness);
    return staleness;
  }

  folded(view: string, { count, applied, duplicates }: Pick<Folded, 'count' | 'applied' | 'duplicates'>): void {
    this.#events.inc({ view, outcome: 'applied' }, applied);
    this.#events.inc({ view, outcome: 'skipped' }, count - applied - duplicates);
    this.#events.inc({ view, outcome: 'duplicate' }, duplicates);
  }

  rebuilt(view: string, count: number): void {
    this.#events.inc({ view, outcome: 'rebuilt' }, count);
  }

  waited(view: string, outcome: 'arrived' | 'behind', ms: number): void {
    this.#waits.inc({ view, outcome });
    this.#waitSeconds.observe({ view }, ms / 1_000, undefined);
  }

  #gauge(registry: Registry, { of, ...texts }: { name: string; help: string; of: (is: Built) => number }): void {
    const views = this.#generations;
    new Gauge({
      ...texts,
      labelNames: ['view'],
      registers: [registry],
      async collect() {
        const read = await Promise.all([...views].map(async ([view, load]) => ({ view, is: await load() })));
        this.reset();
        for (const { view, is } of read) if (is) this.set({ view }, of(is));
      },
    });
  }
}

function registerStaleness(registry: Registry, views: ReadonlyMap<string, Staleness>): void {
  new Gauge({
    name: 'view_staleness_seconds',
    help: 'Age of the oldest record that this process has received for a view, and not yet folded.',
    labelNames: ['view'],
    registers: [registry],
    collect() {
      for (const [view, staleness] of views) this.set({ view }, staleness.seconds());
    },
  });
}
