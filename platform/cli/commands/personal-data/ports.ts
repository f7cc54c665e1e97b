import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import type { PortHolding } from '@tradewind/core/privacy/ports-route.ts';
import type { OperatorApi } from '../../api.ts';
import { fetchRoutes } from '../../served-routes.ts';
import type { Person } from './search.ts';

/** What an erasure has done in one port, which is named as `SERVICE.PORT`. */
export interface PortReport {
  port: string;
  /** `found` is the result of a dry run, and `stayed` that of an `erase` after which `export` still has data. */
  state: 'nothing' | 'found' | 'erased' | 'stayed' | 'unknown';
  error?: string;
}

/** Asks the ports of all services what they have about a person, after an erasure if `erase` is set. */
export async function askPorts(
  api: OperatorApi,
  { id, tenant }: Person,
  { erase = false } = {},
): Promise<PortHolding[]> {
  const ask = async (service: string): Promise<PortHolding[]> => {
    const path = withQuery(`/personal-data/${service}/ports`, [['tenant', tenant]]);
    const request = erase
      ? { method: 'POST', path, body: { subject: id } }
      : { method: 'GET', path: withQuery(path, [['subject', id]]) };
    try {
      const { ports } = await api.request<{ ports: PortHolding[] }>(request);
      return ports.map((each) => ({ ...each, port: `${service}.${each.port}` }));
    } catch (error) {
      return [{ port: `${service}.*`, error: errorMessage(error) }];
    }
  };
  const { withPorts } = partsIn(await fetchRoutes(api));
  return (await Promise.all(withPorts.map(ask))).flat();
}

/**
 * Erases a person in all ports. The report has none of the person's data.
 * @param before what the ports have had
 */
export async function erasePorts(api: OperatorApi, person: Person, before: PortHolding[], dryRun: boolean) {
  const after = dryRun || before.length === 0 ? before : await askPorts(api, person, { erase: true });
  return after.map(({ port, data, error }): PortReport => {
    if (error !== undefined) return { port, state: 'unknown', error };
    if (data !== undefined) return { port, state: dryRun ? 'found' : 'stayed' };
    const hadData = before.some((each) => each.port === port && each.data !== undefined);
    return { port, state: hadData ? 'erased' : 'nothing' };
  });
}

export function mayHaveStayed({ state }: PortReport): boolean {
  return state === 'stayed' || state === 'unknown';
}

export function formatPort({ port, state, error }: PortReport): string[] {
  const lines = {
    nothing: [],
    found: [`The port ${port} has data of the person, which an erasure removes.`],
    erased: [`The port ${port} has erased the person.`],
    stayed: [`NOT erased: the port ${port} still exports data of the person after its \`erase\`.`],
    unknown: [`The port ${port} may NOT be erased: ${error}`],
  };
  return lines[state];
}
