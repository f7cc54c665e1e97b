import type { Implied } from '@tradewind/core/parts/recovery.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Levels } from './levels.ts';

/** An event of the log, and what the store has at the same stream and version. */
export interface Candidate {
  event: Envelope;
  /** The id of the event that the store has at this stream and version. */
  storedId: string | undefined;
  /** Whether the store has the version before this one, or this is the first. */
  follows: boolean;
  implied: Implied;
}

/** The next events of one partition. */
export interface Lane {
  candidates: Candidate[];
  /** Whether the partition has more records than these. */
  hasMore: boolean;
}

export interface LeftOut {
  event: Envelope;
  why: 'gap' | 'diverged';
}

export interface BatchPlan {
  /** The events to store, in this order. */
  taken: Candidate[];
  leftOut: LeftOut[];
  /** For each partition, how many of its candidates the plan has dealt with: stored, skipped or left out. */
  settled: number[];
}

export interface PlanState {
  levels: Levels;
  /**
   * Streams whose last record read from the log could not be stored. Their later records are left out too, since they
   * continue another history than the store's, until one matches an event in the store again.
   */
  astray: Map<string, LeftOut['why']>;
}

/**
 * Decides which events to recover into the store, and in which order. Partitions keep their order, and are merged by
 * the times of their events. If an event's predecessor is missing or a level has too little for it, other partitions go
 * first. The plan ends when a partition needs more records, since those may be older than the other partitions' next.
 */
export function planBatch(lanes: Lane[], state: PlanState): BatchPlan {
  const planner = new Planner(state);
  const queues = lanes.map((lane) => ({ ...lane, next: 0 }));
  for (;;) {
    for (const queue of queues) while (planner.pass(queue.candidates[queue.next])) queue.next += 1;
    if (queues.some(({ candidates, next, hasMore }) => hasMore && next === candidates.length)) break;
    const heads = queues
      .flatMap((queue) => queue.candidates.slice(queue.next, queue.next + 1).map((head) => ({ queue, head })))
      .sort((a, b) => Date.parse(a.head.event.time) - Date.parse(b.head.event.time));
    const chosen = heads.find(({ head }) => planner.allows(head)) ?? heads[0];
    if (!chosen) break;
    planner.take(chosen.head);
    chosen.queue.next += 1;
  }
  return { taken: planner.taken, leftOut: planner.leftOut, settled: queues.map(({ next }) => next) };
}

class Planner {
  readonly taken: Candidate[] = [];
  readonly leftOut: LeftOut[] = [];
  readonly #state: PlanState;
  /** The ids of the events that this plan takes, by version and stream. */
  readonly #ids = new Map<string, string>();

  constructor(state: PlanState) {
    this.#state = state;
  }

  /**
   * Skips a candidate that is stored already, or that diverges from the store's history.
   * @returns whether it was skipped.
   */
  pass(candidate: Candidate | undefined): boolean {
    if (!candidate) return false;
    const { event } = candidate;
    const id = candidate.storedId ?? this.#ids.get(placeOf(event));
    if (id === event.id) {
      this.#state.astray.delete(event.subject);
      return true;
    }
    const why = id === undefined ? this.#state.astray.get(event.subject) : 'diverged';
    if (why) this.#leaveOut(event, why);
    return why !== undefined;
  }

  allows(candidate: Candidate): boolean {
    return this.#follows(candidate) && this.#state.levels.allow(candidate.implied.levels ?? []);
  }

  /**
   * Adds an event to the plan, even if it makes a level negative. An event whose predecessor is missing is left out.
   */
  take(candidate: Candidate): void {
    const { event, implied } = candidate;
    if (!this.#follows(candidate)) return this.#leaveOut(event, 'gap');
    this.#state.levels.apply(implied.levels ?? []);
    this.#ids.set(placeOf(event), event.id);
    this.taken.push(candidate);
  }

  #follows({ follows, event }: Candidate): boolean {
    return follows || this.#ids.has(placeOf(event, -1));
  }

  #leaveOut(event: Envelope, why: LeftOut['why']): void {
    this.#state.astray.set(event.subject, why);
    this.leftOut.push({ event, why });
  }
}

function placeOf({ subject, streamversion = 0 }: Envelope, offset = 0): string {
  return `${streamversion + offset} ${subject}`;
}
