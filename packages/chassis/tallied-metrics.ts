import { Counter, Gauge, type LabelValues, type Registry } from 'prom-client';

/** The value of one metric series, which the caller changes in place. */
export interface Tally {
  value: number;
}

interface Description<Label extends string> {
  name: string;
  help: string;
  labelNames: readonly Label[];
}

/**
 * The values of one metric's series. They are copied to prom-client only at a scrape, since it would validate and hash
 * the labels at each change.
 */
class Tallies {
  readonly #series = new Map<string, Tally & { labels: LabelValues<string> }>();

  of(labels: LabelValues<string>): Tally {
    const key = JSON.stringify(labels);
    const tally = this.#series.get(key) ?? { labels, value: 0 };
    this.#series.set(key, tally);
    return tally;
  }

  /** Copies the tallies into a prom-client metric, which may be a counter or a gauge. */
  showIn(metric: { reset(): void; inc(labels: LabelValues<string>, value: number): void }): void {
    metric.reset();
    for (const { labels, value } of this.#series.values()) metric.inc(labels, value);
  }
}

class TalliedCounter extends Counter {
  readonly tallies = new Tallies();
}

class TalliedGauge extends Gauge {
  readonly tallies = new Tallies();
}

function collect(this: Counter | Gauge): void {
  if (this instanceof TalliedCounter || this instanceof TalliedGauge) this.tallies.showIn(this);
}

/**
 * Registers a counter or gauge that changes with each request. Services in one process may share a registry, and with it
 * the metric.
 * @returns a function that finds the tally of a series. Call it once for each series, and keep the tally.
 */
export function registerTallied<Label extends string>(
  type: 'counter' | 'gauge',
  description: Description<Label>,
  registry: Registry,
): (labels: LabelValues<Label>) => Tally {
  const Metric = type === 'counter' ? TalliedCounter : TalliedGauge;
  const known: unknown = registry.getSingleMetric(description.name);
  const { tallies } = known instanceof Metric ? known : new Metric({ ...description, registers: [registry], collect });
  return (labels) => tallies.of(labels);
}
