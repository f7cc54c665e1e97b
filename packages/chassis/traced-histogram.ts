import { Histogram, type HistogramConfiguration, type LabelValues, type Registry } from 'prom-client';
import { isSampled } from './http/trace-context.ts';
import { traceFields } from './log-fields.ts';

const BATCH = 256;

/**
 * A histogram that observes values in batches, at the latest when it is scraped. prom-client is several times faster on
 * a batch.
 */
class BatchingHistogram<Label extends string> extends Histogram<Label> {
  readonly #children: Histogram.Internal<Label>[] = [];
  readonly #values = new Float64Array(BATCH);

  constructor(configuration: HistogramConfiguration<Label>) {
    // No registry is passed, since the constructor refuses exemplars for a registry in Prometheus' text format.
    super({ ...configuration, enableExemplars: true, registers: [] });
    const collect = () => {
      this.flush();
      return configuration.collect?.call(this);
    };
    Object.assign(this, { collect });
  }

  observeLater(child: Histogram.Internal<Label>, value: number): void {
    // prom-client throws on NaN and infinity. Observing such a value at once raises the error here, not in a later
    // batch.
    if (!Number.isFinite(value)) return child.observe(value);
    this.#values[this.#children.length] = value;
    if (this.#children.push(child) === BATCH) this.flush();
  }

  flush(): void {
    this.#children.splice(0).forEach((child, at) => child.observe(this.#values[at] ?? 0));
  }
}

/** A histogram that attaches a sampled trace to each bucket as an exemplar, for scrapers that ask for OpenMetrics. */
export class TracedHistogram<Label extends string> {
  readonly #histogram: BatchingHistogram<Label>;

  /** Services in one process may share a registry, and with it the histogram. */
  constructor(configuration: HistogramConfiguration<Label>, registry: Registry) {
    const known: unknown = registry.getSingleMetric(configuration.name);
    if (known instanceof BatchingHistogram) {
      this.#histogram = known as BatchingHistogram<Label>;
      return;
    }
    this.#histogram = new BatchingHistogram(configuration);
    registry.registerMetric(this.#histogram);
  }

  /** Initialises the series with these labels to zero, so that it exists before the first observation. */
  zero(labels: LabelValues<Label>): void {
    this.#histogram.flush();
    this.#histogram.zero(labels);
  }

  /** Binds the labels once, and returns a faster function for frequent observations. */
  labels(labels: LabelValues<Label>): (value: number, traceparent?: string) => void {
    const child = this.#histogram.labels(labels);
    return (value, traceparent) => {
      if (isSampled(traceparent)) this.observe(labels, value, traceparent);
      else this.#histogram.observeLater(child, value);
    };
  }

  /**
   * Records a value.
   * @param traceparent the trace of the measured operation, for the exemplar
   */
  observe(labels: LabelValues<Label>, value: number, traceparent: string | undefined): void {
    const { trace_id } = traceFields(isSampled(traceparent) ? traceparent : undefined);
    this.#histogram.observe({
      labels,
      value,
      ...(trace_id !== undefined && { exemplarLabels: { trace_id } as LabelValues<Label> }),
    });
  }
}
