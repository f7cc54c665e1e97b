import type { Registry } from 'prom-client';
import type { LogLevels } from '../../log-levels.ts';
import { withHealth, type Health } from '../health.ts';
import { withLogLevels } from '../log-levels.ts';
import { withStatus } from '../status.ts';
import type { Handler, RawResponse } from '../raw.ts';
import { describeMetrics } from './metrics-page.ts';
import { listen, type ListeningServer, type ListenOptions } from './listen.ts';

export interface AdminOptions extends ListenOptions {
  /** Wraps the admin handler to add further paths. */
  extend?: (handler: Handler) => Handler;
  /** The log levels to serve at `/log-levels`. */
  levels?: LogLevels;
  /** The report of each service in the process, served at `/status`. */
  reports?: Parameters<typeof withStatus>[1];
}

/** Serves `/metrics`, `/health/live` and `/health/ready` on a port of their own. Do not make it public. */
export function serveAdmin(
  service: Health,
  metrics: Registry,
  { levels, reports = {}, extend = (handler) => handler, ...options }: AdminOptions,
): Promise<ListeningServer> {
  const scrape: Handler = async ({ method, path, headers }): Promise<RawResponse> => {
    if (method !== 'GET' || path !== '/metrics') return { status: 404, headers: {}, body: '' };
    const { contentType, body } = await describeMetrics(metrics, headers['accept']);
    return { status: 200, headers: { 'content-type': contentType }, body };
  };
  const handler = withStatus(levels ? withLogLevels(scrape, levels) : scrape, reports);
  return listen(withHealth(extend(handler), service), options);
}
