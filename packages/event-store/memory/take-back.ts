import { storeErrors, type RecoveredBatch } from '../port.ts';
import { storableJson } from '../storable.ts';
import { responseKey } from './append.ts';
import { deepFreeze } from './deep-freeze.ts';
import type { DurableState } from './durable.ts';

const EMPTY: RecoveredBatch = {
  events: [],
  levels: [],
  inbox: [],
  responses: [],
  timers: [],
  tasks: [],
  sentTasks: [],
};

/**
 * Applies a batch of recovered events to the in-memory state.
 * @throws as `EventStore.takeBack`
 */
export function takeBack(durable: DurableState, given: Partial<RecoveredBatch>, now: number): void {
  const batch = deepFreeze<RecoveredBatch>({ ...EMPTY, ...JSON.parse(storableJson(given, 'batch')) });
  check(durable, batch);
  storeEvents(durable, batch, now);
  storeHandled(durable, batch, now);
  for (const { name, revision, free, held, spent, data } of batch.levels)
    durable.levels.set(name, deepFreeze({ name, revision, free, held, spent, data }));
  for (const timer of batch.timers) durable.timers.set(timer.id, timer);
  for (const id of batch.sentTasks) durable.outbox.tasks.delete(id);
  for (const task of batch.tasks) {
    durable.position += 1;
    durable.outbox.tasks.set(durable.position, { row: { id: durable.position, lane: 'tasks', ...task }, at: now });
  }
}

function check(durable: DurableState, { events, levels }: RecoveredBatch): void {
  const heads = new Map<string, number>();
  for (const { subject, streamversion } of events) {
    const next = (heads.get(subject) ?? durable.version(subject)) + 1;
    if (streamversion !== next) throw storeErrors.error('stream-conflict', `${subject} has changed meanwhile`);
    heads.set(subject, next);
  }
  const moved = levels.find(({ name, expected }) => expected !== (durable.levels.get(name)?.revision ?? 0));
  if (moved) throw storeErrors.error('stream-conflict', `${moved.name} has changed meanwhile`);
}

/**
 * Stores recovered events, and moves the relay's position past them, since the log has them already. Earlier events
 * that are still unpublished get an outbox row each.
 */
function storeEvents(durable: DurableState, { events }: RecoveredBatch, now: number): void {
  if (events.length === 0) return;
  for (const waiting of durable.eventsAfter(durable.relayPosition)) durable.outbox.log.set(waiting.position, waiting);
  for (const event of events) {
    const stream = durable.streams.get(event.subject) ?? [];
    durable.streams.set(event.subject, stream);
    stream.push(event);
    durable.position += 1;
    durable.events.push({ position: durable.position, event, at: now });
  }
  durable.relayPosition = durable.position;
}

function storeHandled(durable: DurableState, { inbox, responses }: RecoveredBatch, now: number): void {
  for (const { consumer, messageId } of inbox) {
    const key = JSON.stringify([consumer, messageId]);
    if (!durable.inbox.has(key)) durable.inbox.set(key, now);
  }
  for (const response of responses) {
    const key = responseKey(response.scope, response.key);
    if (!durable.responses.has(key)) durable.responses.set(key, response);
  }
}
