import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import { partitionName } from '@tradewind/log/group/store.ts';
import type { GroupLag, Log } from '@tradewind/log/port.ts';
import { lagIn } from '@tradewind/log/total-lag.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import type { SagaDefinition } from '../definition.ts';
import { eventsReadBy, qualifiedName } from '../needs.ts';
import type { TimerData } from '../timer.ts';

/** Fewer unread records than this are ordinary traffic. */
const BACKLOG_FROM = 20;
const POLL_EVERY_MS = 1_000;
/** If the log does not tell the lag within this time, nothing waits for it. */
const ANSWERS_WITHIN_MS = 2_000;

interface Parts {
  log: Pick<Log, 'lag'>;
  clock: Clock;
  /** The longest time that a command waits for its answer. */
  mostMs: number;
}

/**
 * The records that one kind of saga has not read yet, in any process. While an answer may be among them, sending its
 * command again would only add to them, and in the end cancel a healthy saga.
 */
export class Backlog {
  readonly #definition: SagaDefinition;
  readonly #parts: Parts;
  /** The log's ends at earlier times, as far as the sagas have not reached them. */
  #ends: { at: number; lags: GroupLag[] }[] = [];
  /** The sagas have read all that the log had at this time. */
  #readUntil = -Infinity;
  #polling = Promise.resolve(false);
  #nextPollAt = -Infinity;

  constructor(definition: SagaDefinition, parts: Parts) {
    this.#definition = definition;
    this.#parts = parts;
  }

  /** Whether a due timer should wait. A timeout that a step has declared is never put off. */
  async mayHaveAnswerTo({ dueAt, data }: Timer): Promise<boolean> {
    const [{ clock, mostMs }, { awaited = [] }] = [this.#parts, data as TimerData];
    const mayWait = awaited.every(({ step, forMs = mostMs }) => {
      const rule = this.#definition.steps.get(step);
      return rule?.kind === 'command' && rule.timeoutMs === undefined && clock.now() < dueAt - forMs + mostMs;
    });
    return awaited.length > 0 && mayWait && (await this.#isBehind()) && this.#readUntil < dueAt;
  }

  #isBehind(): Promise<boolean> {
    const { clock } = this.#parts;
    if (clock.elapsed() < this.#nextPollAt) return this.#polling;
    this.#nextPollAt = Infinity;
    return (this.#polling = new Promise((resolve) => {
      const cancel = clock.after(ANSWERS_WITHIN_MS, () => resolve(false));
      void this.#poll()
        .then(resolve, () => resolve(false))
        .finally(() => (cancel(), (this.#nextPollAt = clock.elapsed() + POLL_EVERY_MS)));
    }));
  }

  async #poll(): Promise<boolean> {
    const { log, clock, mostMs } = this.#parts;
    const at = clock.now();
    const lags = await lagIn(log, qualifiedName(this.#definition), topicsOfEvents(eventsReadBy(this.#definition)));
    const positions = new Map(lags.map((each) => [partitionName(each), each.committed]));
    const ends = [...this.#ends, { at, lags }];
    const isReached = (end: GroupLag) => end.next <= (positions.get(partitionName(end)) ?? Infinity);
    this.#readUntil = ends.findLast((each) => each.lags.every(isReached))?.at ?? this.#readUntil;
    this.#ends = ends.filter((each) => each.at > Math.max(this.#readUntil, at - mostMs));
    return lags.reduce((sum, { committed, next }) => sum + next - committed, 0) >= BACKLOG_FROM;
  }
}
