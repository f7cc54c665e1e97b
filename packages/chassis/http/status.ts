import type { ServiceReport } from '../service-report.ts';
import { jsonResponse } from './json-response.ts';
import type { Handler } from './raw.ts';

export const STATUS_PATH = '/status';

/** The response of `/status`: the report of each service in the process, by name. */
export type ProcessReport = {
  services: Record<string, ServiceReport>;
  /** The name of the system's file, if the process has loaded a whole system from one. */
  systemFile?: string | undefined;
};

/** Adds `/status`, which reports on each service of this process. Use it only on ports that no client reaches. */
export function withStatus(
  handler: Handler,
  reports: Record<string, () => Promise<ServiceReport>>,
  systemFile?: string,
): Handler {
  return async (request) => {
    if (request.method !== 'GET' || request.path !== STATUS_PATH) return handler(request);
    const read = await Promise.all(Object.entries(reports).map(async ([name, report]) => [name, await report()]));
    const body: ProcessReport = { services: Object.fromEntries(read) as ProcessReport['services'], systemFile };
    return jsonResponse(200, body);
  };
}
