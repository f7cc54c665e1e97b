import type { Clock } from '@tradewind/chassis/clock.ts';
import {
  BEHIND,
  FREE_LANE,
  hasChanges,
  hastenedLane,
  type Backlogs,
  type BacklogStep,
  type BacklogSummary,
  type BacklogView,
  type NewRow,
  type Waiting,
} from '../backlog.ts';
import { compareNames } from './compare-names.ts';
import { deepFreeze } from './deep-freeze.ts';

/** A holder is forgotten this long after its lease has ended. */
const FORGOTTEN_AFTER_MS = 60_000;

interface Row extends Omit<NewRow, 'waitMs' | 'isHeld'> {
  tie: number;
  dueAt: number;
  since: number;
  holder?: string | undefined;
  /** Set if the command was asked for again while the row was held. */
  isRepeated: boolean;
  /** Set if the row is serial, and its stream has an earlier one. */
  isBehind?: boolean;
}

/** The backlog of one queue in memory. */
export class DurableBacklog {
  readonly rows = new Map<string, Row>();
  /** When each key with rows was last claimed, and until when each key is held back. */
  readonly claimedAt = new Map<string, number>();
  readonly holds = new Map<string, number>();
  holders: BacklogView['holders'] = {};
  state: object = {};
  revision = 0;
  /** Counts the steps that have changed something. */
  changes = 0;
  added = 0;
  /** How far the backlog's clock is ahead of the store's, and its time at the last change. */
  aheadMs = 0;
  changedAt = -Infinity;
}

export function memoryBacklogs(all: Map<string, DurableBacklog>, clock: Clock): Backlogs {
  const find = (queue: string) => all.get(queue) ?? new DurableBacklog();
  return {
    async stepBacklog(queue, given) {
      const backlog = find(queue);
      const now = readClock(backlog, clock);
      if (!hasChanges(given)) return { ...view(backlog, given.want, now), claimed: [] };
      const step = deepFreeze(JSON.parse(JSON.stringify(given))) as BacklogStep;
      all.set(queue, backlog);
      backlog.changedAt = now;
      settle(backlog, step, now);
      releaseRows(backlog, step);
      for (const row of step.add ?? []) add(backlog, row, step.holder?.id, now);
      replaceOlder(backlog, now);
      const claimed = finish(backlog, step, now);
      return { ...view(backlog, step.want, now), claimed };
    },
    summarizeBacklogs: async (queues) => queues.map((queue) => summarize(find(queue), readClock(find(queue), clock))),
    sizeOfBacklogWith: async (queue, id) => (find(queue).rows.has(id) ? find(queue).rows.size : 0),
    hasStreamInBacklog: async (queue, stream) =>
      find(queue)
        .rows.values()
        .some((row) => row.stream === stream),
    async listBacklog(queue, after, limit) {
      const byAge = (a: { since: number; id: string }, b: typeof a) => a.since - b.since || compareNames(a.id, b.id);
      return [...find(queue).rows.values()]
        .filter((row) => !after || byAge(row, after) > 0)
        .sort(byAge)
        .slice(0, limit)
        .map(({ id, since, task }) => ({ id, since, task }));
    },
  };
}

function readClock(backlog: DurableBacklog, clock: Clock): number {
  backlog.aheadMs = Math.max(backlog.aheadMs, backlog.changedAt - clock.now());
  return clock.now() + backlog.aheadMs;
}

function settle(backlog: DurableBacklog, { holder, remove = [], putBack = [] }: BacklogStep, now: number) {
  const { rows } = backlog;
  const own = (id: string) => [rows.get(id) ?? []].flat().filter((row) => holder && row.holder === holder.id);
  for (const row of remove.flatMap(own))
    if (row.isRepeated) toFreeLane(row, 'recheck', now);
    else rows.delete(row.id);
  for (const waiting of putBack) for (const row of own(waiting.id)) wait(row, waiting, now);
}

function releaseRows({ rows }: DurableBacklog, { release = [] }: BacklogStep): void {
  for (const { id, holder: gone } of release) {
    const row = rows.get(id);
    if (row?.holder === gone) Object.assign(row, { holder: undefined, redelivered: true, isRepeated: false });
  }
}

function wait(row: Row, { lane, waitMs, waitsFor, notes }: Waiting, now: number) {
  Object.assign(row, { lane, waitsFor, notes, dueAt: now + waitMs, holder: undefined });
  if (row.isRepeated) toFreeLane(row, 'recheck', now);
}

function toFreeLane(row: Row, waitsFor: string, now: number): void {
  Object.assign(row, { lane: FREE_LANE, waitsFor, dueAt: now, holder: undefined, isRepeated: false });
}

function add(backlog: DurableBacklog, given: NewRow, holder: string | undefined, now: number): void {
  const { waitMs, isHeld, tie = (backlog.added += 1), ...fields } = given;
  const known = backlog.rows.get(given.id);
  const row = known ?? { ...fields, tie, dueAt: now + waitMs, since: now, isRepeated: false };
  if (known && given.sentAt <= known.sentAt) {
    const { task, sentAt, redelivered } = given;
    Object.assign(known, { task, sentAt, redelivered, isRepeated: known.holder !== undefined });
  }
  if (!known) row.rank = rankInStream(backlog, row);
  if (isHeld) row.holder ??= holder;
  backlog.rows.set(row.id, row);
}

function byPosition(a: Row, b: Row): number {
  return a.tie - b.tie || compareNames(a.id, b.id);
}

function rankInStream({ rows }: DurableBacklog, row: Row): number {
  if (row.stream === undefined) return row.rank;
  const others = rows.values().filter(({ stream }) => stream === row.stream);
  return others.reduce((rank, other) => (byPosition(other, row) < 0 ? Math.max : Math.min)(rank, other.rank), row.rank);
}

function lineUpStreams({ rows }: DurableBacklog, now: number): void {
  const inStreams = rows.values().filter(({ stream }) => stream !== undefined);
  for (const ofStream of Map.groupBy(inStreams, ({ stream }) => stream).values()) {
    const [first, ...later] = ofStream.sort(byPosition) as [Row, ...Row[]];
    const behind = later.filter(({ isSerial }) => isSerial);
    for (const row of behind) row.isBehind = true;
    if (first.isBehind) first.dueAt = Math.max(first.dueAt, now);
    first.isBehind = false;
    first.lane = hastenedLane(
      first.lane,
      behind.map(({ lane }) => lane),
    );
  }
}

function isKeptBehind({ isBehind, lane }: Row): boolean {
  return isBehind === true && lane !== FREE_LANE;
}

function isListed(row: Row): boolean {
  return row.holder === undefined && !isKeptBehind(row);
}

function holdsOthers({ rows }: DurableBacklog, row: Row): boolean {
  const waitsForRow = (other: Row) =>
    (other.isBehind === true && other.stream === row.stream) ||
    (row.inOrder && other.key === row.key && isListed(other));
  return row.notes.failedAt !== undefined && rows.values().some(waitsForRow);
}

function replaceOlder({ rows }: DurableBacklog, now: number): void {
  const inSeries = [...rows.values()].filter(({ series }) => series !== undefined);
  for (const same of Map.groupBy(inSeries, ({ series }) => series).values())
    for (const row of same.sort((a, b) => b.rank - a.rank || b.tie - a.tie).slice(1))
      if (row.holder === undefined) toFreeLane(Object.assign(row, { series: undefined }), 'replaced', now);
}

/** Makes the rest of a step. @returns the rows that it has claimed */
function finish(backlog: DurableBacklog, step: BacklogStep, now: number): BacklogView['claimed'] {
  const { holder, recheck = [], state } = step;
  for (const row of recheck.flatMap((id) => backlog.rows.get(id) ?? []))
    if (row.holder !== undefined) row.isRepeated = true;
    else if (row.lane !== FREE_LANE) toFreeLane(row, 'recheck', now);
  changeHolds(backlog, step, now);
  if (state) merge(backlog, state);
  lineUpStreams(backlog, now);
  const claimed = claim(backlog, step, now);
  const others = Object.entries(backlog.holders).filter(([, { until }]) => until > now - FORGOTTEN_AFTER_MS);
  const own = holder && { [holder.id]: { until: now + holder.leaseMs, share: holder.share } };
  backlog.holders = deepFreeze({ ...Object.fromEntries(others), ...own });
  backlog.changes += 1;
  forgetKeys(backlog, now);
  return claimed;
}

function changeHolds({ holds, rows }: DurableBacklog, { hold = [], lift }: BacklogStep, now: number): void {
  for (const { key, forMs } of hold) holds.set(key, Math.max(holds.get(key) ?? 0, now + forMs));
  if (lift === undefined) return;
  holds.clear();
  for (const row of rows.values()) if (row.waitsFor === lift) row.dueAt = Math.min(row.dueAt, now);
}

function claim(backlog: DurableBacklog, { claim: asked, holder }: BacklogStep, now: number): BacklogView['claimed'] {
  if (asked?.revision !== backlog.revision) return [];
  merge(backlog, asked.state ?? {});
  const due = asked.ids.flatMap((id) => backlog.rows.get(id) ?? []).filter((row) => isListed(row) && row.dueAt <= now);
  return due.map((row) => {
    const { id, key, lane, waitsFor, notes, task, redelivered, inOrder } = Object.assign(row, { holder: holder?.id });
    backlog.claimedAt.set(key, now);
    return {
      id,
      key,
      lane,
      waitsFor,
      notes,
      task: structuredClone(task),
      redelivered,
      inOrder,
      holdsOthers: holdsOthers(backlog, row),
    };
  });
}

function merge(backlog: DurableBacklog, patch: object): void {
  const fields = Object.entries({ ...backlog.state, ...patch }).filter(([, value]) => value !== null);
  backlog.state = deepFreeze(Object.fromEntries(fields));
  backlog.revision += 1;
}

function forgetKeys({ rows, claimedAt, holds }: DurableBacklog, now: number): void {
  const waiting = new Set(
    rows
      .values()
      .filter(isListed)
      .map(({ key }) => key),
  );
  for (const key of claimedAt.keys()) if (!waiting.has(key)) claimedAt.delete(key);
  for (const [key, until] of holds) if (until <= now) holds.delete(key);
}

function unheld(rows: DurableBacklog['rows']): Row[] {
  return [...rows.values()].filter(({ holder }) => holder === undefined);
}

function view(backlog: DurableBacklog, want = 0, now: number): Omit<BacklogView, 'claimed'> {
  const { rows, aheadMs, revision, state, holders } = backlog;
  const held = [...rows.values()].flatMap(({ id, key, lane, holder }) => (holder ? { id, key, lane, holder } : []));
  const lines = listLines(backlog).sort((a, b) => a.lane - b.lane || a.turn - b.turn || compareNames(a.key, b.key));
  const due = lines.filter(({ turn }) => want > 0 && turn <= now);
  const ready = [...Map.groupBy(due, ({ lane }) => lane).values()].flatMap((ofLane) =>
    ofLane.slice(0, want + held.length).flatMap(({ key, lane, turn, waiting }, _, { length }) =>
      waiting
        .slice(0, Math.ceil(want / length))
        .filter(({ dueAt }) => dueAt <= now)
        .map(({ id, dueAt }) => ({ id, key, lane, dueAt, turn })),
    ),
  );
  const nextAt = lines.reduce((first, { turn }) => (turn > now ? Math.min(first, turn) : first), Infinity);
  return {
    now,
    aheadMs,
    revision,
    state,
    size: rows.size,
    holders,
    held,
    ready,
    nextAt: nextAt < Infinity ? nextAt : null,
  };
}

function listLines({ rows, claimedAt, holds }: DurableBacklog) {
  const placeOf = ({ inOrder, rank, dueAt }: Row) => (inOrder ? rank : dueAt);
  const sorted = [...rows.values()].filter(isListed).sort((a, b) => placeOf(a) - placeOf(b) || a.tie - b.tie);
  return [...Map.groupBy(sorted, ({ key }) => key)].flatMap(([key, ofKey]) =>
    [...Map.groupBy(ofKey, ({ lane }) => lane)].flatMap(([lane, waiting]) => {
      const dueAt = waiting[0]?.dueAt ?? 0;
      if (lane === FREE_LANE) return { key, lane, waiting, turn: dueAt };
      const [{ inOrder, lane: firstLane }] = ofKey as [Row];
      if (inOrder && firstLane !== lane) return [];
      const turn = Math.max(dueAt, claimedAt.get(key) ?? 0, holds.get(key) ?? 0);
      return {
        key,
        lane: inOrder
          ? hastenedLane(
              lane,
              ofKey.map((row) => row.lane),
            )
          : lane,
        waiting,
        turn,
      };
    }),
  );
}

function summarize({ rows, state, aheadMs }: DurableBacklog, now: number): BacklogSummary {
  const waiting = unheld(rows);
  const failures = [...rows.values()].flatMap(({ notes: { error, failedAt } }) =>
    failedAt ? { error, failedAt } : [],
  );
  const groups = [...Map.groupBy(waiting, (row) => (isKeptBehind(row) ? BEHIND : row.waitsFor))];
  return {
    now,
    aheadMs,
    state,
    held: rows.size - waiting.length,
    counts: Object.fromEntries(groups.map(([waitsFor, { length }]) => [waitsFor, length])),
    since: waiting.length > 0 ? waiting.reduce((first, { since }) => Math.min(first, since), Infinity) : null,
    error: failures.sort((a, b) => b.failedAt - a.failedAt)[0]?.error ?? null,
  };
}
