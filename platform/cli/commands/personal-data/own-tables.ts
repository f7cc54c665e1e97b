import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { textsIn } from '@tradewind/privacy/mentions.ts';
import type { TableSearch } from '@tradewind/tables/remnants-route.ts';
import type { OperatorApi } from '../../api.ts';
import { formatCount } from '../../number-format.ts';
import { fetchRoutes } from '../../served-routes.ts';
import { partsIn } from '../../system-names.ts';
import type { Holding, Person } from './search.ts';

/** A shorter value identifies nobody. */
const MIN_LENGTH = 3;

/** What an erasure leaves in the tables of one service. `error` says why they could not be searched. */
export type TablesReport = TableSearch & { service: string; error?: string };

/** Searches the services' own tables for the values that a person's key has opened. */
export async function searchTables(
  api: OperatorApi,
  { id, tenant }: Person,
  holdings: Holding[],
  dryRun: boolean,
): Promise<TablesReport[]> {
  const values = holdings.flatMap(({ found }) => found.flatMap(({ personal }) => personal.map(({ value }) => value)));
  const texts = [...new Set(textsIn(values))].filter(
    (text) => text.length >= MIN_LENGTH && text !== id && !text.includes('\0'),
  );
  const query = tenant === undefined ? '' : `?tenant=${encodeURIComponent(tenant)}`;
  const search = (service: string) =>
    api
      .request<TableSearch>({
        method: 'POST',
        path: `/personal-data/${service}/remnants${query}`,
        body: { subject: id, texts, dryRun },
      })
      .then(
        (found) => ({ service, ...found }),
        (error: unknown) => ({ service, waiting: [], remnants: [], error: errorMessage(error) }),
      );
  return Promise.all(partsIn(await fetchRoutes(api)).withTables.map(search));
}

/** Whether the person's data is in the tables for certain, or nobody can say that it is not. */
export function isUnclean({ error, waiting, remnants }: TablesReport): boolean {
  return error !== undefined || waiting.length > 0 || remnants.some(({ namesPerson }) => namesPerson);
}

export function formatTables({ service, error, waiting, remnants }: TablesReport): string[] {
  if (error !== undefined) return [`The tables of ${service} were NOT searched: ${error}`];
  return [
    ...waiting.map(
      (name) =>
        `The erasure has NOT reached the projection ${service}.${name} yet: see \`projections list\` and \`parked list\`.`,
    ),
    ...remnants.map(({ table, column, rows, namesPerson }) => {
      const place = `${table}.${column} of ${service} has a personal text in ${formatCount(rows, 'row')}`;
      return namesPerson
        ? `NOT erased: ${place}. Cover it in the \`erase\` of a projection, and rebuild that.`
        : `Check by hand: ${place} without this person's id. It is a namesake's, or a copy that \`erase\` leaves.`;
    }),
  ];
}
