import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type RouteRequest, type RouteResponse } from '@tradewind/chassis/http/route.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { RouteSpec } from '../../http/route.ts';
import { toLiveRoute } from '../../http/runtime/live/live-route.ts';
import { isVisible, toRuleCaller } from '../../http/write-request.ts';
import type { PartContext, CreatedPart } from '../../parts/part.ts';
import { viewProblems } from '../../views/problems.ts';
import { pageOf } from '../../views/reading/paging.ts';
import { answerPending, readWaitOf } from '../../views/reading/pending.ts';
import { describeRead } from '../../views/reading/routes.ts';
import { TABLES } from '../changes/source.ts';
import { csvExports } from './declared-route.ts';
import type { Query } from './definition.ts';
import { completeInput, parametersOf, type Listing } from './input.ts';
import type { Row } from './rows.ts';
import { snapshotFor, type InSnapshot } from './snapshot.ts';

const offsetCursor = createCursorCodec<number>({
  write: (offset) => `o1.${offset}`,
  read: (text) => (/^o1\.\d{1,9}$/.test(text) ? Number(text.slice(3)) : undefined),
});

export function createQueryRoute(query: Query, spec: RouteSpec, context: PartContext): CreatedPart {
  const { name, row, single } = query;
  const page = {
    description: 'One page, or all rows as CSV.',
    schema: pageOf(row),
    contentTypes: ['application/json', 'text/csv'],
  };
  const get = defineRoute({
    ...describeRead(query, spec, `${single ? 'One row' : 'Rows'} of the query ${name}.`),
    ...parametersOf(query, spec),
    responses: { 200: single ? { description: 'The row.', schema: row } : page },
    problems: [single ? 'row-unknown' : 'cursor-invalid', 'view-behind', 'view-rebuilding'],
    handle: (request) => answer(query, spec, context, request).catch(answerPending),
  });
  return { routes: [toLiveRoute(get, TABLES)], problems: viewProblems };
}

async function answer(
  query: Query,
  spec: RouteSpec,
  context: PartContext,
  request: RouteRequest,
): Promise<RouteResponse> {
  const { caller, deadline, headers } = request;
  const { after, ...given } = request.query as Listing;
  const { cursor, limit, format = formatOf(headers), ...fields } = given;
  const input = completeInput(query, spec, { ...(query.single ? given : fields), ...asRecord(request.params) }, caller);
  const unknown = () => new Problem('row-unknown', `The query ${query.name} finds no such row.`);
  const check = (row: Row) => {
    if (isVisible(caller, spec, row)) return row;
    throw query.single
      ? unknown()
      : new Error(`the query ${query.name} has found a row of another owner: filter by ${spec.owner}`);
  };
  const reading = { query, input, caller: toRuleCaller(caller) };
  const inSnapshot = snapshotFor(context, reading, { after, deadline, wait: readWaitOf(headers) }, check);
  if (!query.single)
    return format === 'csv' ? context.use(csvExports).answer(query, inSnapshot) : answerPage(inSnapshot, limit, cursor);
  const [row] = await inSnapshot(({ read }) => read({ limit: 1, offset: 0 }));
  if (!row) throw unknown();
  return { status: 200, body: row };
}

async function answerPage(inSnapshot: InSnapshot, limit: number, cursor: string | undefined): Promise<RouteResponse> {
  const offset = cursor ? offsetCursor.decode(cursor) : 0;
  const rows = await inSnapshot(({ read }) => read({ limit: limit + 1, offset }));
  const next = rows.length > limit && { nextCursor: offsetCursor.encode(offset + limit) };
  return { status: 200, headers: { vary: 'accept' }, body: { items: rows.slice(0, limit), ...next } };
}

/** A client gets CSV if it names that type first. */
function formatOf({ accept = '' }: RouteRequest['headers']): Listing['format'] {
  return /^\s*text\/csv\b/i.test(accept) ? 'csv' : 'json';
}
