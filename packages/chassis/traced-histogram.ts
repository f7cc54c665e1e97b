import { Histogram, type HistogramConfiguration, type LabelValues, type Registry } from 'prom-client';
import { isSampled } from './http/trace-context.ts';
import { traceFields } from './log-fields.ts';

/** A histogram that shows a recorded trace for each of its buckets, as an exemplar: to scrapers that ask for OpenMetrics. */
export class TracedHistogram<Label extends string> {
  readonly #histogram: Histogram<Label>;

  /** Services in one process may share a registry, and with it the histogram. */
  constructor(configuration: HistogramConfiguration<Label>, registry: Registry) {
    const known: unknown = registry.getSingleMetric(configuration.name);
    if (known instanceof Histogram) {
      this.#histogram = known as Histogram<Label>;
      return;
    }
    // Given a registry for Prometheus' own format, the constructor would refuse exemplars.
    this.#histogram = new Histogram({ ...configuration, enableExemplars: true, registers: [] });
    registry.registerMetric(this.#histogram);
  }

  /** Shows these labels from the start. */
  zero(labels: LabelValues<Label>): void {
    this.#histogram.zero(labels);
  }

  /** Finds the labels once, for what is observed often. */
  labels(labels: LabelValues<Label>): (value: number, traceparent?: string) => void {
    const child = this.#histogram.labels(labels);
    return (value, traceparent) => {
      if (isSampled(traceparent)) this.observe(labels, value, traceparent);
      else child.observe(value);
    };
  }

  /** @param traceparent of what took that long */
  observe(labels: LabelValues<Label>, value: number, traceparent: string | undefined): void {
    const { trace_id } = traceFields(isSampled(traceparent) ? traceparent : undefined);
    this.#histogram.observe({
      labels,
      value,
      ...(trace_id !== undefined && { exemplarLabels: { trace_id } as LabelValues<Label> }),
    });
  }
}
