import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Aggregates } from '@tradewind/event-store/aggregates.ts';
import { storeErrors, type AppendEffects, type EventStore, type StreamWrite } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { SagaState } from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import type { JournalEntry } from '../journal.ts';
import { causeOf, type Change, type SagaChanges } from './changes.ts';
import type { SagaInputs } from './inputs.ts';

/** Sagas start early only while the timestamp of the last answer read from the log is at most this old. */
const FLOWING_WITHIN_MS = 1_000;
/**
 * The most committed events that are remembered until this process reads them from the log. The limit is needed because
 * another replica may read them instead.
 */
const MAX_REMEMBERED = 5_000;

interface Append {
  writes: StreamWrite[];
  effects: AppendEffects;
}

interface Parts {
  clock: Pick<Clock, 'now'>;
  inputs: SagaInputs;
  states: Aggregates<SagaState, JournalEntry>;
  changes: SagaChanges;
  streamOf(id: string): string;
  toStart(data: unknown, tenant: string | undefined): { id: string; toInput(): SagaInput };
}

/**
 * Starts a saga in the same commit as the event that triggers it, which saves a commit and a round trip through the
 * log. The event is still published, and starts the saga from the log if it was not started here.
 *
 * Only the first event of a stream starts a saga early, since earlier events of a stream must be handled first. Sagas
 * also start early only while answers arrive promptly: with the log down or far behind, a started saga would time out,
 * whereas an unread event just waits.
 */
export class EarlyStart {
  readonly #parts: Parts;
  #answeredAt = -Infinity;
  /** For each trigger event that this process has committed, by its id: whether its saga started in the same commit. */
  readonly #committed = new Map<string, boolean>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Notes that an answer has come from the log. */
  noteAnswer({ time }: Envelope): void {
    this.#answeredAt = Date.parse(time);
  }

  /**
   * Whether the saga started in this event's commit; undefined if this process does not remember committing the event.
   * The event is forgotten afterwards.
   */
  take({ id }: Envelope): boolean | undefined {
    const started = this.#committed.get(id);
    this.#committed.delete(id);
    return started;
  }

  /**
   * Wraps `append` so that it also starts the sagas that its events trigger.
   * @param mustWait whether the consumer would hold an event back, as it does behind a parked record with the same key.
   */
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
      if (expected === 0 && events[0] && this.#parts.inputs.isOwnStart(events[0]))
        return { ...events[0], subject: stream, streamversion: 1 };
    return undefined;
  }

  /**
   * Appends an event together with the start of its saga. If the start cannot be prepared, or the store refuses it, the
   * event is appended alone, and the log consumer starts the saga later.
   */
  async #append(append: EventStore['append'], { writes, effects }: Append, trigger: Envelope, isEarly: boolean) {
    const start = isEarly ? await this.#prepare(trigger).catch(() => undefined) : undefined;
    const both = start && (await append([...writes, start.write], withStart(effects, start)).catch(unlessRefused));
    const versions = both ? both.slice(0, -1) : await append(writes, effects);
    if (both) start.committed();
    if (this.#committed.size >= MAX_REMEMBERED) this.#committed.clear();
    this.#committed.set(trigger.id, both !== undefined);
    return versions;
  }

  /** Prepares the change that starts a saga for an event, if the event has no other effect. */
  async #prepare(event: Envelope): Promise<Change | undefined> {
    const { inputs, states, changes, streamOf, toStart } = this.#parts;
    // The user's code gets a copy, as it does from the log: the event is not stored yet, and must not change.
    const [addressed, ...more] = inputs.read(JSON.parse(JSON.stringify(event)) as Envelope);
    if (!addressed || !('start' in addressed) || more.length > 0) return undefined;
    const { id, toInput } = toStart(addressed.start, event.tenant);
    const before = states.cachedOrInitial(streamOf(id));
    if (before.version > 0) return undefined;
    // The start's principal is `system`, as for a start from the log, although it commits with a user's request.
    const occasion = { id, cause: { ...causeOf(event), ...SYSTEM }, fresh: false };
    const change = await changes.prepare(toInput(), before, occasion);
    return change.ofSubject.length === 0 ? change : undefined;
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
