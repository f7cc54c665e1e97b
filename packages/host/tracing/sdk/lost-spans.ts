import {
  AggregationType,
  DataPointType,
  MetricReader,
  type IMetricReader,
  type ViewOptions,
} from '@opentelemetry/sdk-metrics';
import { Counter, type Registry } from 'prom-client';

const PROCESSED = 'otel.sdk.processor.span.processed';

/** Exposes in `registry` the SDK's count of spans that never reached a collector. */
export function countLostSpans(registry: Registry): { metricReaders: IMetricReader[]; views: ViewOptions[] } {
  const reader = new ScrapeReader();
  new Counter({
    name: 'trace_spans_lost_total',
    help: 'Spans that no collector got: too many waited, or the collector refused or did not answer.',
    labelNames: ['reason'],
    registers: [registry],
    async collect() {
      this.reset();
      for (const { reason, spans } of await reader.readLost()) this.inc({ reason }, spans);
    },
  });
  return {
    metricReaders: [reader],
    views: [{ instrumentName: PROCESSED, aggregation: { type: AggregationType.SUM } }],
  };
}

/** Reads the SDK's metrics at each scrape. */
class ScrapeReader extends MetricReader {
  #closed = false;

  constructor() {
    // The SDK's other metrics are of no use here, and cost time with each span.
    super({ aggregationSelector: () => ({ type: AggregationType.DROP }) });
  }

  async readLost(): Promise<{ reason: string; spans: number }[]> {
    if (this.#closed) return [];
    const { resourceMetrics } = await this.collect();
    const metrics = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
    return metrics.flatMap(({ descriptor, dataPointType, dataPoints }) =>
      descriptor.name === PROCESSED && dataPointType === DataPointType.SUM
        ? dataPoints.flatMap(({ attributes: { 'error.type': reason }, value }) =>
            typeof reason === 'string' ? [{ reason, spans: value }] : [],
          )
        : [],
    );
  }

  protected onShutdown(): Promise<void> {
    this.#closed = true;
    return Promise.resolve();
  }

  protected onForceFlush(): Promise<void> {
    return Promise.resolve();
  }
}
