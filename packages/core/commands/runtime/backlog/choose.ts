import { FREE_LANE, type BacklogView } from '@tradewind/event-store/backlog.ts';
import type { AllBounds, Bounds } from '../../../workers/limits.ts';
import { isRetryLane, priorityOf } from './rows.ts';
import { isClosed, isRekeying, nextProbeAt, probingOf, type WorkerState } from './state.ts';
import { USUAL_PRIORITY } from './turn.ts';

// This file answers the one question of a backlog: which rows may start now? A pause, a provider's word, the probes, the
// limits, the priorities and the turns of keys all come in here.

/** The span of `perSecond`. */
export const WINDOW_MS = 1_000;

/** What a process tells the others, if its worker has a limit for each second. */
export interface Share {
  /** The rows that it holds, and whose calls have begun. Its other rows count as calls that are about to begin. */
  begun: string[];
  /** Its calls that began less than a second ago. */
  recent: [until: number, key: string][];
}

export type Backlog = Pick<BacklogView, 'now' | 'size' | 'held' | 'ready' | 'holders'> & { state: WorkerState };

type Ready = BacklogView['ready'][number];

export interface Choice {
  ids: string[];
  /** Set if one of the rows is a probe. */
  isProbe: boolean;
  /** When time alone may let a further row start. */
  againAt: number;
}

export function choose(backlog: Backlog, limits: AllBounds, slots: number): Choice {
  const { now, state, ready } = backlog;
  const ids = ready.flatMap(({ id, lane }) => (lane === FREE_LANE ? id : [])).slice(0, slots);
  const calls = ready.filter(({ lane }) => lane !== FREE_LANE);
  if (calls.length === 0 || state.paused) return { ids, isProbe: false, againAt: Infinity };
  if (isRekeying(state, now)) return { ids, isProbe: false, againAt: state.rekeyingUntil ?? Infinity };
  if (isClosed(state, now)) return { ids, isProbe: false, againAt: state.held?.until ?? Infinity };
  const choice = chooseCalls(backlog, inTurns(calls, probingOf(state, now) !== undefined), limits, slots - ids.length);
  return { ...choice, ids: [...ids, ...choice.ids] };
}

/** Takes the first rows that the limits allow. While a provider is probed, only one of them may have failed before. */
function chooseCalls(backlog: Backlog, calls: Ready[], limits: AllBounds, slots: number): Choice {
  const [usage, probeAt, ids] = [new Usage(backlog, limits), findNextProbe(backlog, limits), new Array<string>()];
  const isProbeDue = probeAt <= backlog.now;
  let isProbe = false;
  const mayProbe = () => isProbeDue && !isProbe;
  for (const { id, key, lane } of calls) {
    const probes = probeAt > -Infinity && isRetryLane(lane);
    if (ids.length >= slots) break;
    if ((probes && !mayProbe()) || !usage.take(key)) continue;
    ids.push(id);
    isProbe ||= probes;
  }
  return { ids, isProbe, againAt: Math.min(usage.freedAt, isProbeDue ? Infinity : probeAt) };
}

/** Counts the keys whose calls of the last second may keep them from starting another. */
export function countRecentKeys(backlog: Backlog): number {
  return new Set(listRecent(backlog).map(([, key]) => key)).size;
}

/** @returns -Infinity unless the commands that have failed must take turns as probes */
function findNextProbe({ state, now, size, held }: Backlog, { each }: AllBounds): number {
  const probing = probingOf(state, now);
  const isRunning = held.some(({ lane }) => isRetryLane(lane));
  return probing ? nextProbeAt(probing, isRunning, each && size) : -Infinity;
}

/**
 * Sorts by priority. Within one, each key gets one row in a round, and the key that has waited longest begins. Probes have no
 * priority, since urgent commands that always fail would get them all. They have their own rounds, since those that must wait
 * would use up the rounds of their key's new commands.
 */
function inTurns(rows: Ready[], isProbing: boolean): Ready[] {
  const isProbe = (lane: number) => isProbing && isRetryLane(lane);
  const rankOf = (lane: number) => (isProbe(lane) ? USUAL_PRIORITY : priorityOf(lane));
  const lines = [...Map.groupBy(rows, ({ key, lane }) => `${isProbe(lane)} ${rankOf(lane)} ${key}`).values()];
  const placed = lines.flatMap((line) => {
    const turn = Math.min(...line.map((row) => row.turn));
    const hasOneLane = line.every(({ lane }) => lane === line[0]?.lane);
    const sorted = hasOneLane ? line : line.toSorted((a, b) => a.dueAt - b.dueAt);
    return sorted.map((row, round) => ({ row, priority: rankOf(row.lane), round, turn }));
  });
  return placed.sort((a, b) => a.priority - b.priority || a.round - b.round || a.turn - b.turn).map(({ row }) => row);
}

/** Lists the calls that count for the current second. One that is about to begin counts until its process tells more. */
function listRecent({ now, held, holders }: Backlog): Share['recent'] {
  const shareOf = (holder: string) => holders[holder]?.share as Share | undefined;
  const coming = held.filter(({ id, lane, holder }) => lane !== FREE_LANE && !shareOf(holder)?.begun.includes(id));
  return [
    ...Object.keys(holders).flatMap((holder) => shareOf(holder)?.recent.filter(([until]) => until > now) ?? []),
    ...coming.map(({ key }): [number, string] => [Infinity, key]),
  ];
}

/** Counts what is used of a worker's limits, in all and for each key. */
class Usage {
  /** When the first call of the current second stops counting. */
  readonly freedAt: number;
  readonly #limits: AllBounds;
  readonly #all = { running: 0, recent: 0 };
  readonly #ofKeys = new Map<string, { running: number; recent: number }>();

  constructor(backlog: Backlog, limits: AllBounds) {
    const recent = hasRate(limits) ? listRecent(backlog) : [];
    this.#limits = limits;
    this.freedAt = recent.reduce((first, [until]) => Math.min(first, until), Infinity);
    for (const { key } of backlog.held) this.#count(key, 'running');
    for (const [, key] of recent) this.#count(key, 'recent');
  }

  /** Counts one more call of a key, if the limits allow it. */
  take(key: string): boolean {
    if (!hasRoom(this.#limits, this.#all) || !hasRoom(this.#limits.each, this.#ofKeys.get(key))) return false;
    this.#count(key, 'running');
    this.#count(key, 'recent');
    return true;
  }

  #count(key: string, field: 'running' | 'recent'): void {
    const ofKey = this.#ofKeys.get(key) ?? { running: 0, recent: 0 };
    this.#ofKeys.set(key, ofKey);
    for (const used of [this.#all, ofKey]) used[field] += 1;
  }
}

export function hasRate({ perSecond, each }: AllBounds): boolean {
  return (perSecond ?? each?.perSecond) !== undefined;
}

function hasRoom({ atOnce = Infinity, perSecond = Infinity }: Bounds = {}, used = { running: 0, recent: 0 }): boolean {
  return used.running < atOnce && used.recent < perSecond;
}
