import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { sizeOf } from '@tradewind/chassis/bytes/size.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { createCursorCodec, cursorProblems } from '@tradewind/chassis/http/cursor.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute } from '@tradewind/chassis/http/route.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import type { CreatedPart } from '../../../parts/part.ts';
import { passingTime, streamsOf, type ChangeSource, type Head, type TrackedSource } from './change-source.ts';
import { ANYTHING, changesPath, sourcesIn, toSubject, type ChangesPage } from './protocol.ts';

/** If more records than this follow a cursor, they are not read, and everything counts as changed. */
const MAX_RECORDS = 2_000;

const headSchema = z.object({ copy: z.string(), offsets: z.record(z.string(), z.array(z.int().min(0))) });

const cursors = createCursorCodec<Head>({
  write: ({ copy, offsets }) => JSON.stringify({ copy, offsets }),
  read(text) {
    try {
      return headSchema.parse(JSON.parse(text));
    } catch {
      return undefined;
    }
  },
});

/** Creates the route by which the gateway learns when to read a live route again. A service without one gets no route. */
export function createChangesRoute(
  service: string,
  parts: readonly CreatedPart[],
  log: Log | undefined,
  clock: Clock,
): CreatedPart {
  const named = new Set(
    parts.flatMap(({ routes = [] }) => routes.flatMap(({ live }) => (live ? sourcesIn(live) : []))),
  );
  if (named.size === 0) return {};
  const sources = [passingTime(clock), ...parts.flatMap(({ changes }) => changes ?? [])];
  if (log) sources.push(streamsOf(log, topicOf(service)));
  const route = defineRoute({
    method: 'GET',
    path: changesPath('{source}'),
    operationId: 'listChanges',
    summary: 'What has changed since a cursor, for the event streams of a gateway',
    tag: 'service',
    audience: 'internal',
    roles: ['service'],
    params: z.strictObject({ source: z.string() }),
    query: z.strictObject({ cursor: z.string().optional() }),
    problems: ['cursor-invalid'],
    responses: { 200: { description: 'The digests of what has changed, and the next cursor.' } },
    async handle({ params, query: { cursor } }) {
      const source = sources.find(({ name }) => name === params.source && named.has(name));
      if (source && 'namesSince' in source) return { status: 200, body: await readTracked(source, cursor) };
      if (!source || !log) throw new Problem('route-unknown', 'No route of this service has that source of changes.');
      return { status: 200, body: await readChanges(source, log, cursor ? cursors.decode(cursor) : undefined) };
    },
  });
  return { routes: [route], problems: cursorProblems };
}

async function readChanges(source: ChangeSource, log: Log, from: Head | undefined): Promise<ChangesPage> {
  const head = await source.readHead();
  const ranges = from && rangesBetween(from, head);
  const records =
    ranges && (await Promise.all(ranges.map((range) => readRange(log, range, (2 * PAGE_BYTES) / ranges.length))));
  const names = records?.every((each) => each !== undefined) ? await source.namesIn(records.flat(), head) : undefined;
  return { cursor: cursors.encode(head), changed: toChanged(names), channels: source.channelsOf?.(head) ?? [] };
}

async function readTracked(source: TrackedSource, from: string | undefined): Promise<ChangesPage> {
  const { cursor, names, channels } = await source.namesSince(from);
  return { cursor, changed: from === undefined ? 'all' : toChanged(names), channels };
}

function toChanged(names: string[] | undefined): ChangesPage['changed'] {
  if (!names) return 'all';
  return names.length > 0 ? [ANYTHING, ...new Set(names.map(toSubject))] : [];
}

interface Range {
  topic: string;
  partition: number;
  first: number;
  count: number;
}

/** Lists the records between two heads; undefined if they are too many, or if the data has gone back or was replaced. */
function rangesBetween(from: Head, to: Head): Range[] | undefined {
  const ranges = Object.keys({ ...from.offsets, ...to.offsets }).flatMap((topic) => {
    const [before = [], now = []] = [from.offsets[topic], to.offsets[topic]];
    return Array.from({ length: Math.max(before.length, now.length) }, (_, partition) => {
      const first = before[partition] ?? 0;
      return { topic, partition, first, count: (now[partition] ?? 0) - first };
    });
  });
  const total = ranges.reduce((sum, { count }) => sum + count, 0);
  if (from.copy !== to.copy || total > MAX_RECORDS || ranges.some(({ count }) => count < 0)) return undefined;
  return ranges.filter(({ count }) => count > 0);
}

/** @returns undefined if the log lacks a record of the range, or if they take more than `maxBytes` */
async function readRange(
  log: Log,
  { topic, partition, first, count }: Range,
  maxBytes: number,
): Promise<LogRecord[] | undefined> {
  const records: LogRecord[] = [];
  while (records.length < count) {
    if (records.reduce((sum, record) => sum + sizeOf(record), 0) >= maxBytes) return undefined;
    const batch = await log.read(topic, partition, first + records.length, count - records.length, maxBytes);
    if (batch.at(-1)?.offset !== first + records.length + batch.length - 1) return undefined;
    records.push(...batch);
  }
  return records;
}
