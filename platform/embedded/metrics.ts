import { registerActivity } from '@tradewind/chassis/activity.ts';
import type { Express } from 'express';
import { AggregatorRegistry, Registry } from 'prom-client';
import type { ComposedService } from './compose-services.ts';

/**
 * Serves `/metrics` of all services, each line with the label `service`.
 * @param brokers the metrics that belong to no service
 */
export function mountMetrics(
  app: Express,
  served: { service: Pick<ComposedService['service'], 'name'>; metrics: Registry }[],
  brokers = new Registry(),
): void {
  for (const { service, metrics } of served) {
    metrics.setDefaultLabels({ service: service.name });
    // Every service counts as active, since this page is served only once all have started.
    registerActivity(metrics, () => true);
  }
  brokers.setDefaultLabels({ service: 'brokers' });
  const registries = [...served.map(({ metrics }) => metrics), brokers];
  app.get('/metrics', async (_request, response) => {
    // Most services have metrics of the same names, which `Registry.merge` would refuse, so they are aggregated.
    const all = AggregatorRegistry.aggregate(await Promise.all(registries.map((each) => each.getMetricsAsJSON())));
    response.type(Registry.PROMETHEUS_CONTENT_TYPE).send(await all.metrics());
  });
}
