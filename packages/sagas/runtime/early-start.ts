import type { Clock } from '@tradewind/chassis/clock.ts';
import { storeErrors, type AppendEffects, type EventStore, type StreamWrite } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Change } from './changes.ts';

/** Sagas start early while the newest answer that the log brought is younger than this. */
const FLOWING_WITHIN_MS = 1_000;
/**
 * Limit on the events that are remembered until they come from the log. Those that another replica reads never come.
 */
const MAX_REMEMBERED = 5_000;

interface Append {
  writes: StreamWrite[];
  effects: AppendEffects;
}

interface Parts {
  clock: Pick<Clock, 'now'>;
  /** Whether an event may start a saga, by its type. */
  mayStart(event: Pick<Envelope, 'type'>): boolean;
  /** Prepares the change that starts a saga for an event, if the event has no other effect. */
  prepare(event: Envelope): Promise<Change | undefined>;
}

/**
 * Starts a saga in the commit of the event that triggers it, which spares a commit and a way through the log. The event
 * reaches the log all the same, and starts the saga from there if it was not started here.
 *
 * Only the first event of a stream does so, since an earlier one of its stream must be read before the saga starts. And
 * only while answers flow: a saga that starts while the log is down or far behind would time out, where its event waits.
 */
export class EarlyStart {
  readonly #parts: Parts;
  #answeredAt = -Infinity;
  /** Whether a saga started early with an event, by the id of each event that this process has committed. */
  readonly #committed = new Map<string, boolean>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Notes that an answer has come from the log. */
  noteAnswer({ time }: Envelope): void {
    this.#answeredAt = Date.parse(time);
  }

  /** Whether the saga started with this event; undefined if another process has committed it. Each event is told once. */
  take({ id }: Envelope): boolean | undefined {
    const started = this.#committed.get(id);
    this.#committed.delete(id);
    return started;
  }

  /** @param mustWait whether the consumer would hold this event back, as it does behind a parked one of its key. */
  around(append: EventStore['append'], mustWait: (event: Envelope) => boolean): EventStore['append'] {
    return (writes, effects = {}) => {
      const trigger = this.#findTrigger(writes);
      if (!trigger) return append(writes, effects);
      const flows = Math.abs(this.#parts.clock.now() - this.#answeredAt) < FLOWING_WITHIN_MS;
      return this.#append(append, { writes, effects }, trigger, flows && !mustWait(trigger));
    };
  }

  #findTrigger(writes: StreamWrite[]): Envelope | undefined {
    for (const { stream, expected, events } of writes)
      if (expected === 0 && events[0] && this.#parts.mayStart(events[0]))
        return { ...events[0], subject: stream, streamversion: 1 };
    return undefined;
  }

  /**
   * Appends an event together with the start of its saga. A start that cannot be made, or that the store refuses, is
   * left to the log: it never fails the append of its event.
   */
  async #append(append: EventStore['append'], { writes, effects }: Append, trigger: Envelope, isEarly: boolean) {
    const start = isEarly ? await this.#parts.prepare(trigger).catch(() => undefined) : undefined;
    const both = start && (await append([...writes, start.write], withStart(effects, start)).catch(unlessRefused));
    const versions = both ? both.slice(0, -1) : await append(writes, effects);
    if (both) start.committed();
    if (this.#committed.size >= MAX_REMEMBERED) this.#committed.clear();
    this.#committed.set(trigger.id, both !== undefined);
    return versions;
  }
}

function withStart(effects: AppendEffects, { tasks, timers }: Change): AppendEffects {
  const set = [...(effects.timers?.set ?? []), ...(timers?.set ?? [])];
  return { ...effects, tasks: [...(effects.tasks ?? []), ...tasks], timers: { ...effects.timers, set } };
}

function unlessRefused(error: unknown): undefined {
  if (storeErrors.is(error, 'stream-conflict') || storeErrors.is(error, 'event-invalid')) return undefined;
  throw error;
}
