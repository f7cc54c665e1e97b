import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import { textsIn } from '@tradewind/core/privacy/mentions.ts';
import type { TableSearch } from '@tradewind/core/tables/remnants-route.ts';
import type { OperatorApi } from '../../api.ts';
import { formatCount } from '../../number-format.ts';
import { fetchRoutes } from '../../served-routes.ts';
import type { Holding, Person } from './search.ts';
import type { Unserved } from './unserved.ts';

/** A shorter value identifies nobody. */
const MIN_LENGTH = 3;

/** What an erasure leaves in the tables of one service. */
export type TablesReport = TableSearch & { service: string; isKeyGone?: true; isRemoved?: true };

/** Searches the services' own tables for the values that a person's key has opened. */
export async function searchTables(
  api: OperatorApi,
  { id, tenant }: Person,
  holdings: Holding[],
  { dryRun, search: stored }: Unserved & { dryRun: boolean },
): Promise<TablesReport[]> {
  const values = holdings.flatMap(({ found }) => found.flatMap(({ personal }) => personal.map(({ value }) => value)));
  const texts = [...new Set(textsIn(values))].filter(
    (text) => text.length >= MIN_LENGTH && text !== id && !text.includes('\0'),
  );
  const isKeyGone = holdings.some(({ key }) => key === 'erased');
  const query = tenant === undefined ? '' : `?tenant=${encodeURIComponent(tenant)}`;
  const search = (service: string) =>
    api
      .request<TableSearch>({
        method: 'POST',
        path: `/personal-data/${service}/remnants${query}`,
        body: { subject: id, texts, dryRun },
      })
      .then(
        (found) => ({ service, ...found, ...(isKeyGone && { isKeyGone }) }),
        (error: unknown) => ({ service, waiting: [], remnants: [], error: errorMessage(error) }),
      );
  const { withTables } = partsIn(await fetchRoutes(api));
  const { FORGOTTEN_WITHIN_MS } = await import('@tradewind/core/privacy/keyring.ts');
  // Until every process has forgotten the key, a step can begin with the person's data.
  if (withTables.length > 0 && !dryRun) await sleep(FORGOTTEN_WITHIN_MS);
  const removed = (await stored?.tables(withTables, texts)) ?? [];
  return [
    ...(await Promise.all(withTables.map(search))),
    ...removed.map(([service, remnants]) => ({ service, waiting: [], remnants, isRemoved: true as const })),
  ];
}

/** Whether the person's data is in the tables for certain, or nobody can say that it is not. */
export function isUnclean({ error, waiting, remnants }: TablesReport): boolean {
  return error !== undefined || waiting.length > 0 || remnants.some(({ namesPerson }) => namesPerson);
}

export function formatTables({ service, error, isKeyGone, isRemoved, waiting, remnants }: TablesReport): string[] {
  return [
    ...(error === undefined ? [] : [`The tables of ${service} may NOT be erased: ${error}`]),
    ...(isKeyGone
      ? [`The tables of ${service} were not searched again: without the key, the person's values are unknown.`]
      : []),
    ...waiting.map(
      (name) =>
        `The erasure has NOT reached the projection ${service}.${name} yet: see \`projections list\` and \`parked list\`.`,
    ),
    ...remnants.map(({ table, column, rows, namesPerson }) => {
      const place = `${table}.${column} of ${service} has a personal text in ${formatCount(rows, 'row')}`;
      if (isRemoved)
        return `${namesPerson ? 'NOT erased' : 'Check by hand'}: ${place}. No service has that table any more: change it by SQL, or drop it.`;
      return namesPerson
        ? `NOT erased: ${place}. Cover it in the \`erase\` of a projection, and rebuild that.`
        : `Check by hand: ${place} without this person's id. It is a namesake's, or a copy: cover that in the \`erase\` of a projection, and repeat this command.`;
    }),
  ];
}
