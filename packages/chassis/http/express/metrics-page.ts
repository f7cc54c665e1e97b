import { Registry, type Metric, type OpenMetricsContentType } from 'prom-client';

const OPEN_METRICS = 'application/openmetrics-text';

/**
 * Renders all metrics: as OpenMetrics if the scraper accepts it, since only that format has exemplars, or else in
 * Prometheus' text format. Names and labels are the same in both.
 */
export async function describeMetrics(
  metrics: Registry,
  accept: string | undefined,
): Promise<{ contentType: string; body: string }> {
  if (!accept?.includes(OPEN_METRICS)) return { contentType: metrics.contentType, body: await metrics.metrics() };
  const page = new Registry<OpenMetricsContentType>();
  page.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
  // An OpenMetrics registry renames its counters, so it gets derived objects, and the real metrics stay unchanged.
  for (const metric of metrics.getMetricsAsArray()) page.registerMetric(Object.create(metric) as Metric);
  return { contentType: page.contentType, body: await page.metrics() };
}
