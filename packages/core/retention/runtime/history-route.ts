import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';
import type { DeclaredService } from '../../services/service.ts';
import { findOutlived } from '../outlived.ts';

const MAX_EVENTS = 500;
/** A page ends after the event that takes it beyond this many UTF-16 units. */
const MAX_PAGE_LENGTH = 1_000_000;
/** The names of this many streams fit into the body of a request. */
export const MAX_NAMES = 200;

export const HISTORY_PATH = '/tradewind-history';

const requestSchema = z.object({
  after: z
    .int()
    .min(0)
    .optional()
    .meta({ description: 'Asks for the events after this position that the log has dropped.' }),
  streams: z.array(z.string()).max(MAX_NAMES).optional().meta({ description: 'Asks which of these have expired.' }),
  fold: z
    .object({
      events: z.array(z.object({ name: z.string(), keyFields: z.array(z.string()).optional() })),
      expiresWith: z.array(z.object({ service: z.string(), name: z.string() })).readonly(),
    })
    .optional()
    .meta({ description: 'Asks whether the keys of this view or projection outlive events of the service.' }),
});

export type HistoryRequest = z.output<typeof requestSchema>;

export interface HistoryAnswer {
  hasBegun: boolean;
  /** Set if the request names a fold. */
  isOutlived?: boolean;
  /** The events as they are stored, so with sealed personal values. */
  events: { position: number; event: Envelope }[];
  tombstones: string[];
}

/** Creates the route by which another service's rebuild reads what the log no longer has. It has no right to this store. */
export function createHistoryRoute(declared: DeclaredService, store: EventStore): Route {
  return defineRoute({
    method: 'POST',
    path: HISTORY_PATH,
    operationId: 'readHistory',
    summary: 'The stored events that the log has dropped, and the streams that have expired.',
    tag: 'Log',
    audience: 'internal',
    roles: ['service'],
    priority: -1,
    body: requestSchema,
    responses: { 200: { description: 'The answer.', schema: z.looseObject({ hasBegun: z.boolean() }) } },
    problems: [],
    handle: async ({ body }) => ({ status: 200, body: await readHistory(store, body, declared) }),
  });
}

export async function readHistory(
  store: EventStore,
  { after = Infinity, streams, fold }: HistoryRequest,
  declared?: DeclaredService,
): Promise<HistoryAnswer> {
  const { data: horizon } = await horizonLevel.read(store);
  const page = after < horizon.position ? await store.readAll(after, MAX_EVENTS, { inBackground: true }) : [];
  const events: HistoryAnswer['events'] = [];
  let length = 0;
  for (const each of page.filter(({ position }) => position <= horizon.position)) {
    events.push(each);
    if ((length += JSON.stringify(each.event).length) > MAX_PAGE_LENGTH) break;
  }
  return {
    hasBegun: horizon.before > 0,
    ...(fold && declared && { isOutlived: findOutlived(fold, [declared]) !== undefined }),
    events,
    tombstones: (streams && (await store.findTombstones?.(streams))) ?? [],
  };
}
