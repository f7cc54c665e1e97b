import type { Clock } from '@tradewind/chassis/clock.ts';
import { formatCaller, toPrincipal } from '@tradewind/chassis/http/caller.ts';
import { visible } from '@tradewind/chassis/http/fields.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { messageFields, traceFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { z } from 'zod';
import { parkingErrors, WAITS_BEHIND, type ParkedRecord, type ParkingLot } from './port.ts';

interface ParkingRoutesOptions {
  lot: ParkingLot;
  group: string;
  /** Part of the operation ids of this group: `Saga` makes `listParkedSagaRecords`. */
  operation: string;
  clock: Clock;
  logger: Logger;
}

export const parkingProblems: ProblemKinds = {
  'parked-unknown': {
    status: 404,
    title: 'No such parked record',
    help: 'List what is parked: it may have been handled or dropped meanwhile.',
  },
  'parking-unavailable': {
    status: 503,
    title: 'The parking lot does not answer',
    help: 'Send the same request after Retry-After.',
  },
};

const MAX_LISTED_RECORDS = 1_000;
const instant = z.iso.datetime();
/**
 * The schema of a text of limited length in characters. It excludes NUL, which every request refuses
 * (`request-invalid`).
 */
const boundedText = (most: number) =>
  z.string().regex(new RegExp(`^[^\\u0000]{1,${most}}$`, 'u'), `Give it 1 to ${most} characters, NUL not among them.`);
const key = boundedText(200).meta({ description: 'What stays in order, an order for example.' });
const id = z
  .string()
  .regex(/^[1-9][0-9]{0,17}$/)
  .meta({ description: 'In the lot of this group.' });
const params = z.strictObject({ id });
const listQuery = z.strictObject({
  key: key.optional(),
  state: z.enum(['parked', 'dropped']).optional(),
  limit: z.coerce.number().int().min(1).max(MAX_LISTED_RECORDS).default(100),
});
const redriveBody = z.strictObject({ key: key.optional() });
const dropBody = z.strictObject({ reason: visible(boundedText(500)) });

const parkedRecord = z
  .strictObject({
    id,
    key,
    topic: z.string(),
    partition: z.int().min(0),
    offset: z.int().min(0),
    state: z.enum(['parked', 'dropped']),
    code: z.string().meta({
      description:
        'Why; `waits-behind` where it was not tried since an earlier one of its key is parked, and `awaits-redrive` once that one is gone.',
    }),
    reason: z.string(),
    attempts: z.int().min(0),
    firstAt: instant,
    lastAt: instant,
    takenAt: instant,
    dropped: z.strictObject({ by: z.string(), reason: z.string(), at: instant }).optional(),
    envelope: z.unknown().meta({ description: 'The record as the log has it.' }),
  })
  .meta({ id: 'ParkedRecord' });
const parkedRecords = z
  .strictObject({
    group: z.string(),
    records: z.array(parkedRecord),
    complete: z.boolean().meta({ description: 'False where there may be more than are listed.' }),
  })
  .meta({ id: 'ParkedRecords' });
const redriven = z.strictObject({ group: z.string(), records: z.int().min(0) }).meta({ id: 'Redriven' });

/** Creates the admin routes that list, redrive and drop the parked records of a consumer group. */
export function parkingRoutes(parts: ParkingRoutesOptions): Route[] {
  return [listRoute(parts), getRoute(parts), redriveRoute(parts), dropRoute(parts)];
}

const sharedRouteOptions = { tag: 'Parked records', audience: 'public' as const, roles: ['operator' as const] };

function listRoute({ lot, group, operation }: ParkingRoutesOptions): Route {
  return defineRoute({
    ...sharedRouteOptions,
    method: 'GET',
    path: `/parked/${group}`,
    operationId: `listParked${operation}Records`,
    summary: `Records that ${group} cannot handle, oldest first.`,
    query: listQuery,
    responses: { 200: { description: 'Those there are.', schema: parkedRecords } },
    problems: ['parking-unavailable'],
    async handle({ query: { key, state, limit } }) {
      const list = (filter: { key?: string; limit: number }) => lot.list(group, { ...filter, ...(state && { state }) });
      let records = await list({ ...(key !== undefined && { key }), limit });
      let complete = records.length < limit;
      if (key !== undefined && records.length === 0) {
        const all = await list({ limit: MAX_LISTED_RECORDS });
        const keys = new Set(all.filter((record) => isKnownAs(record, key)).map((record) => record.key));
        records = all.filter((record) => keys.has(record.key)).slice(0, limit);
        complete = all.length < MAX_LISTED_RECORDS && records.length < limit;
      }
      return { status: 200, body: { group, records: explainWaits(records).map(toResponseBody), complete } };
    },
  });
}

/** Whether an id is that of a record's saga, or its key without the topic that a view puts before it. */
function isKnownAs({ key, envelope }: ParkedRecord, id: string): boolean {
  return key.endsWith(`/${id}`) || envelope.correlationid === id;
}

/** A record that was parked behind another no longer waits for that one once it is the oldest of its key. */
function explainWaits(oldestFirst: ParkedRecord[]): ParkedRecord[] {
  const oldest = new Map(
    oldestFirst
      .filter(({ state }) => state === 'parked')
      .toReversed()
      .map((record) => [record.key, record]),
  );
  const isFree = (record: ParkedRecord) => record.state === 'parked' && oldest.get(record.key)?.code === WAITS_BEHIND;
  const reason = 'no failed record of its key is left, and it goes on when that key is redriven';
  return oldestFirst.map((record) =>
    record.code === WAITS_BEHIND && isFree(record) ? { ...record, code: 'awaits-redrive', reason } : record,
  );
}

function getRoute({ lot, group, operation }: ParkingRoutesOptions): Route {
  return defineRoute({
    ...sharedRouteOptions,
    method: 'GET',
    path: `/parked/${group}/{id}`,
    operationId: `getParked${operation}Record`,
    summary: 'A parked or dropped record.',
    params,
    responses: { 200: { description: 'The record.', schema: parkedRecord } },
    problems: ['parked-unknown', 'parking-unavailable'],
    async handle({ params: { id } }) {
      const record = await lot.find(group, id);
      if (!record) throw parkingErrors.error('parked-unknown', `no record is kept as ${id} for ${group}`);
      return { status: 200, body: toResponseBody(record) };
    },
  });
}

function redriveRoute({ lot, group, operation, logger }: ParkingRoutesOptions): Route {
  return defineRoute({
    ...sharedRouteOptions,
    method: 'POST',
    path: `/parked/${group}/redrive`,
    operationId: `redriveParked${operation}Records`,
    summary: 'Have the parked records of a key, or of all, handled again in their order.',
    body: redriveBody,
    responses: { 202: { description: 'They will be.', schema: redriven } },
    problems: ['parking-unavailable'],
    async handle({ body: { key }, caller, traceparent }) {
      const records = await lot.redrive(group, key, toPrincipal(caller));
      logger.warn(
        { group, key, records, by: formatCaller(caller), ...traceFields(traceparent) },
        'parked records are to be redriven',
      );
      return { status: 202, body: { group, records } };
    },
  });
}

function dropRoute({ lot, group, operation, clock, logger }: ParkingRoutesOptions): Route {
  return defineRoute({
    ...sharedRouteOptions,
    method: 'POST',
    path: `/parked/${group}/{id}/drop`,
    operationId: `dropParked${operation}Record`,
    summary: 'Give up a parked record permanently; it is kept as evidence.',
    params,
    body: dropBody,
    responses: { 200: { description: 'Dropped.', schema: parkedRecord } },
    problems: ['parked-unknown', 'parking-unavailable'],
    async handle({ params: { id }, body: { reason }, caller, traceparent }) {
      const by = formatCaller(caller);
      const record = await lot.drop(group, id, { by, reason, at: clock.now() });
      logger.warn(
        { group, key: record.key, id, by, reason, ...messageFields({ ...record.envelope, traceparent }) },
        'a parked record was dropped',
      );
      return { status: 200, body: toResponseBody(record) };
    },
  });
}

function toResponseBody({ firstAt, lastAt, takenAt, dropped, ...rest }: ParkedRecord): z.infer<typeof parkedRecord> {
  return {
    ...rest,
    firstAt: rfc3339(firstAt),
    lastAt: rfc3339(lastAt),
    takenAt: rfc3339(takenAt),
    ...(dropped && { dropped: { ...dropped, at: rfc3339(dropped.at) } }),
  };
}

function rfc3339(ms: number): string {
  return new Date(ms).toISOString();
}
