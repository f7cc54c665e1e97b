import { cursorProblems, type CursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute } from '@tradewind/chassis/http/route.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { pascalCase, topicOf } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import type { CreatedPart } from '../parts/part.ts';
import type { DeclaredService } from '../services/service.ts';
import { firstOf } from '../tenants/tenants.ts';
import { createFeedCursor, type Offsets } from './cursor.ts';
import { EMPTY_PAGE_CURSOR, FEED_ROLES, feedPath, MAX_PAGE_EVENTS, MAX_WAIT_SECONDS } from './protocol.ts';
import { readPage } from './read-page.ts';
import { refillLevel } from './refill-mark.ts';
import { createSelection } from './selection.ts';

export const feedProblems: ProblemKinds = {
  ...cursorProblems,
  'cursor-gone': {
    status: 410,
    title: 'The log does not have the position of this cursor',
    help: 'Going on would skip events. Start again without a cursor.',
  },
};

/** The batch size for a reader that filters by type. It exceeds the page size, since many records are skipped. */
const filteredScan = (limit: number) => Math.min(1_000, 200 + 8 * limit);

const query = z.strictObject({
  cursor: z.string().max(8_000).optional().describe('The `nextCursor` of the previous page.'),
  from: z.enum(['beginning', 'end']).default('beginning').describe('Where to start without a cursor.'),
  type: z
    .union([z.string(), z.array(z.string())])
    .optional()
    .describe(
      'Only events of these CloudEvents types: repeat it, or use commas. With a version, older events are upcast to that one, and newer ones come as they are.',
    ),
  upcast: z.enum(['true', 'false']).default('true').describe('With `false`, each event comes as it was written.'),
  limit: z.coerce
    .number()
    .int()
    .min(1)
    .max(MAX_PAGE_EVENTS)
    .default(100)
    .describe('The maximum number of events in a page.'),
  wait: z.coerce
    .number()
    .min(0)
    .max(MAX_WAIT_SECONDS)
    .default(0)
    .describe('Seconds that the gateway waits for an event before it answers with an empty page.'),
});

const page = z
  .object({
    events: z
      .array(z.looseObject({ id: z.string(), source: z.string(), type: z.string(), data: z.unknown() }))
      .describe(
        'CloudEvents, as AsyncAPI describes them. Those of one `partitionkey` are in order. One may come twice.',
      ),
    nextCursor: z.string().describe('The cursor for the next page. An empty page has one too.'),
    firstTenant: z.string().optional().describe('The tenant of the events that name none, if the system declares one.'),
    more: z.boolean().describe('Whether more events can be read at once. A page may be short or empty even then.'),
  })
  .meta({ id: 'LogPage' });

/** Creates the route that serves a service's events over HTTP. A service without events gets no route. */
export function createFeed(
  { name, contract, needs, tenants }: DeclaredService,
  log: Log | undefined,
  store?: Pick<EventStore, 'findLevels'>,
): CreatedPart {
  const offered = [...Object.values(contract.events), ...needs.publishes];
  if (!log || offered.length === 0) return {};
  const topic = topicOf(name);
  const first = firstOf(tenants);
  const firstTenant = first === undefined ? '' : `,"firstTenant":${JSON.stringify(first)}`;
  // The mark is read once, since no service runs while its topic is refilled.
  let known: CursorCodec<Offsets> | undefined;
  const route = defineRoute({
    method: 'GET',
    path: feedPath(name),
    operationId: `readLogOf${pascalCase(name)}`,
    summary: `A page of the events of ${name}, from the topic ${topic}.`,
    tag: 'Log',
    audience: 'public',
    roles: FEED_ROLES,
    priority: -1,
    query,
    responses: { 200: { description: 'The page.', schema: page } },
    problems: Object.keys(feedProblems),
    async handle({ query: { cursor, from, type = [], upcast, limit } }) {
      const cursors = (known ??= createFeedCursor(name, store && (await refillLevel.read(store)).data?.at));
      const types = [type].flat().flatMap((each) => each.split(','));
      const { events, next, more } = await readPage(log, {
        topic,
        from: cursor === undefined ? from : cursors.decode(cursor),
        select: createSelection(offered, { types, upcast: upcast === 'true' }),
        limit,
        scan: types.length > 0 ? filteredScan(limit) : limit,
      }).catch((error: unknown) => Promise.reject(explain(error, name)));
      const nextCursor = cursors.encode(next);
      return {
        status: 200,
        headers: {
          'content-type': 'application/json',
          ...(events.length === 0 && { [EMPTY_PAGE_CURSOR]: nextCursor }),
        },
        body: `{"events":[${events.join(',')}],"nextCursor":"${nextCursor}","more":${more}${firstTenant}}`,
      };
    },
  });
  return { routes: [route], problems: feedProblems };
}

function explain(error: unknown, service: string): unknown {
  if (!logErrors.is(error, 'log-forbidden')) return error;
  const detail = `The Kafka user of ${service} needs the right to read the topic ${topicOf(service)}.`;
  return new Problem('service-unavailable', detail, { cause: error });
}
