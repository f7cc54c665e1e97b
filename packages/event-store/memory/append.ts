import type { NewEvent, Envelope } from '@tradewind/messages/envelope.ts';
import { KeyDigests, RECOVERED_SCOPE } from '../key-digest.ts';
import {
  storeErrors,
  type AppendEffects,
  type LevelChange,
  type StoredResponse,
  type OutgoingTask,
  type StreamWrite,
  type Timer,
  type Version,
} from '../port.ts';
import { checkNames, rowOf, storableJson, storableMessageJson } from '../storable.ts';
import type { DurableState } from './durable.ts';
import { deepFreeze } from './deep-freeze.ts';
import { changeLevels } from './levels.ts';

/** The secret is fixed, so that a simulation's run can be replayed. */
const keyDigests = new KeyDigests('memory');

/** A copy of an append, for the store to keep. */
interface CopiedAppend {
  writes: { stream: string; expected: Version | 'any'; events: NewEvent[] }[];
  inbox?: string;
  answer?: StoredResponse;
  tasks: OutgoingTask[];
  clear: string[];
  set: Timer[];
  levels: LevelChange[];
}

interface Append {
  writes: StreamWrite[];
  effects: AppendEffects;
  now: number;
  /** Puts tasks into their queues. @returns false if they must wait in the outbox */
  enqueue?: ((tasks: OutgoingTask[]) => boolean) | undefined;
}

/**
 * Applies an append to the in-memory state.
 * @throws as `EventStore.append`
 */
export function append(durable: DurableState, given: Append): Version[] {
  const apply = checkAppend(durable, given);
  void given.effects.transaction?.commit();
  return apply();
}

/**
 * Checks an append, and changes nothing.
 * @returns the function that applies it
 * @throws as `EventStore.append`
 */
export function checkAppend(durable: DurableState, { writes, effects, now, enqueue }: Append): () => Version[] {
  const copied = copy(effects.response ? keyDigests.mark(writes, effects.response) : writes, effects);
  check(durable, copied);
  const levels = changeLevels(durable, copied.levels);
  return () => {
    const versions = copied.writes.map((write) => store(durable, write, now));
    for (const task of enqueue?.(copied.tasks) ? [] : copied.tasks) {
      durable.position += 1;
      durable.outbox.tasks.set(durable.position, { row: { id: durable.position, lane: 'tasks', ...task }, at: now });
    }
    if (copied.inbox) durable.inbox.set(copied.inbox, now);
    const { answer } = copied;
    if (answer) durable.responses.set(responseKey(answer.scope, answer.key), answer);
    for (const id of copied.clear) durable.timers.delete(id);
    for (const timer of copied.set) durable.timers.set(timer.id, timer);
    for (const level of levels) durable.levels.set(level.name, level);
    return versions;
  };
}

export function responseKey(scope: string, key: string): string {
  return JSON.stringify([scope, key]);
}

/** Returns the response under an idempotency key, or else the one that was recovered for it. */
export function findResponse({ responses }: DurableState, scope: string, key: string): StoredResponse | undefined {
  const stored = responses.get(responseKey(scope, key));
  if (stored) return stored;
  const recovered = responses.get(responseKey(RECOVERED_SCOPE, keyDigests.recoveredKey({ scope, key })));
  return recovered && keyDigests.identify(recovered, { scope, key });
}

function copy(writes: StreamWrite[], effects: AppendEffects): CopiedAppend {
  checkNames(writes, effects);
  const { inbox, response, tasks = [], timers, levels = [] } = effects;
  return {
    writes: writes.map(({ stream, expected, events }) => ({
      stream,
      expected,
      events: events.map((event): NewEvent => JSON.parse(storableMessageJson(event, event.type))),
    })),
    ...(inbox && { inbox: JSON.stringify([inbox.consumer, inbox.messageId]) }),
    ...(response && { answer: deepFreeze<StoredResponse>(JSON.parse(storableJson(rowOf(response), 'answer'))) }),
    tasks: tasks.map((task) => deepFreeze<OutgoingTask>(JSON.parse(storableMessageJson(task, task.envelope.type)))),
    clear: timers?.clear ?? [],
    set: (timers?.set ?? []).map((timer) => deepFreeze<Timer>(JSON.parse(storableJson(timer, 'timer')))),
    levels,
  };
}

function check(durable: DurableState, { writes, inbox, answer }: CopiedAppend): void {
  if (inbox && durable.inbox.has(inbox)) throw storeErrors.error('already-handled');
  if (answer && findResponse(durable, answer.scope, answer.key)) throw storeErrors.error('key-used');
  if (writes.some(({ stream, events }) => events.length > 0 && durable.tombstones.has(stream)))
    throw storeErrors.error('stream-conflict', 'a stream of this append has expired');
  const conflicts = writes.filter(({ stream, expected }) => expected !== 'any' && expected !== durable.version(stream));
  if (conflicts.length > 0)
    throw storeErrors.error(
      'stream-conflict',
      conflicts
        .map(({ stream, expected }) => `${stream} is at version ${durable.version(stream)}, not ${expected}`)
        .join('; '),
    );
}

function store(durable: DurableState, write: CopiedAppend['writes'][number], now: number): Version {
  const { stream, events } = write;
  const kept = durable.streams.get(stream) ?? [];
  if (events.length > 0) durable.streams.set(stream, kept);
  for (const draft of events) {
    const event: Envelope = deepFreeze({ ...draft, subject: stream, streamversion: kept.length + 1 });
    durable.position += 1;
    kept.push(event);
    durable.events.push({ position: durable.position, event, at: now });
  }
  return kept.length;
}
