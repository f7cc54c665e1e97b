import { registerActivity } from '@tradewind/chassis/activity.ts';
import { AggregatorRegistry, type Registry } from 'prom-client';

type Measured = { service: { name: string }; metrics: Registry };

/**
 * Returns the function that writes the metrics of all services as one page, each line with the label `service`.
 * @param brokers the metrics that belong to no service
 */
export function joinMetrics(served: Measured[], brokers: Registry): () => Promise<string> {
  for (const { service, metrics } of served) {
    metrics.setDefaultLabels({ service: service.name });
    // Every service counts as active, since this page is served only once all have started.
    registerActivity(metrics, () => true);
  }
  brokers.setDefaultLabels({ service: 'brokers' });
  const registries = [...served.map(({ metrics }) => metrics), brokers];
  return async () => {
    // Most services have metrics of the same names, which `Registry.merge` would refuse, so they are aggregated.
    const all = AggregatorRegistry.aggregate(await Promise.all(registries.map((each) => each.getMetricsAsJSON())));
    return all.metrics();
  };
}
