import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { eventsReadBy } from '@tradewind/core/sagas/needs.ts';
import { SagaInputs } from '@tradewind/core/sagas/runtime/inputs.ts';
import type { TimerData } from '@tradewind/core/sagas/timer.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { StoredEvent } from '@tradewind/event-store/memory/durable.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { decodeMessage } from '@tradewind/log/message.ts';
import { sourceOf, topicsOfEvents } from '@tradewind/messages/names.ts';
import type { Plan } from '../plan/plan.ts';
import type { Breach } from './breach.ts';
import { findSaga } from './find-saga.ts';

/** The parts of a simulation that the check uses. */
interface Simulation {
  plan: Plan;
  system: { services: readonly DeclaredService[] };
  durable: SystemMemory;
  activeFaults: { databaseSkewMs: number };
}

/** A saga's wait for an event. */
export interface Wait {
  definition: SagaDefinition;
  id: string;
  step: string;
}

/** Checks the sagas that still wait when the system is at rest: none of them waits for an event that has come. */
export function* checkOpenWaits({ system, durable, plan, activeFaults }: Simulation): Iterable<Breach> {
  // A restore loses events, an old version skips some, and a clock that has stepped does not tell what came first.
  if (plan.restorable || plan.release || activeFaults.databaseSkewMs !== 0) return;
  for (const service of system.services)
    for (const timer of durable.of(service.name).store.timers.values())
      for (const wait of listWaits(service, timer)) yield* checkWait(durable, wait, Infinity);
}

function listWaits({ parts }: DeclaredService, { data }: Timer): Wait[] {
  const { saga = '', id = '', awaited = [] } = (data ?? {}) as TimerData;
  const definition = findSaga(parts, saga)?.definition;
  return definition ? awaited.map(({ step }) => ({ definition, id, step })) : [];
}

/**
 * Reports an event that would have ended a wait, and that its saga has not taken. It counts if it was stored after what started
 * the saga, and by the time `until`. A wait in a `repeat` is not judged, since an event may be meant for an earlier round.
 * Nor is a wait with `match`.
 */
export function checkWait(durable: SystemMemory, wait: Wait, until: number): Breach[] {
  const { definition, id, step } = wait;
  const declared = definition.steps.get(step);
  if (declared?.kind !== 'event' || declared.within !== undefined || declared.match) return [];
  const publishers = new Set(eventsReadBy(definition).map(({ service }) => service));
  const read = [...publishers].flatMap((service) => durable.of(service).store.events);
  const own = durable
    .of(definition.contract.service)
    .store.events.filter(({ event }) => event.subject === `${definition.name}-${id}`);
  // A saga's timer still lists a wait that has ended, as long as another one alongside it is open.
  if (until === Infinity && own.some(({ event }) => isEndOf(step, event))) return [];
  const causeAt = findCause(own, read)?.at ?? Infinity;
  const taken = new Set(own.map(({ event }) => event.causationid));
  const inputs = new SagaInputs(definition);
  const missed = read
    .filter(({ at, event }) => at > causeAt && at <= until && !taken.has(event.id) && endsWait(inputs, event, wait))
    .find(({ event }) => until === Infinity || couldBeRead(durable, definition, event, until));
  if (!missed) return [];
  const detail = `${definition.title} ${id} has not ended ${step}, although ${missed.event.type} came after what started it`;
  return [{ invariant: 'sagas-miss-no-event', subject: id, detail }];
}

/** No deadline waits for an event that only the database of another service has. */
function couldBeRead(durable: SystemMemory, definition: SagaDefinition, { id, source }: Envelope, by: number): boolean {
  if (source === sourceOf(definition.contract.service)) return true;
  return listPublished(durable, definition).some(({ at, event }) => at <= by && event.id === id);
}

/** Lists the records of the topics that a saga reads, each with the time at which the log has got it. */
export function listPublished(durable: SystemMemory, definition: SagaDefinition): { at: number; event: Envelope }[] {
  return topicsOfEvents(eventsReadBy(definition))
    .flatMap((topic) => durable.log.topics.get(topic)?.partitions ?? [])
    .flatMap(({ records }) => records.map(({ at, line }) => ({ at, event: decodeMessage(line).envelope })));
}

/** Returns the event that has started a saga, or else the start itself. */
function findCause(own: StoredEvent[], read: StoredEvent[]): StoredEvent | undefined {
  const start = own.find(({ event }) => event.type.startsWith('tradewind.engine.saga-started.'));
  return read.find(({ event }) => event.id === start?.event.causationid) ?? start;
}

function isEndOf(step: string, { type, data }: Envelope): boolean {
  return type.startsWith('tradewind.engine.saga-step-done.') && asRecord(data)['step'] === step;
}

function endsWait(inputs: SagaInputs, event: Envelope, { id, step }: Wait): boolean {
  return readInputsFor(inputs, event, id).some((input) => 'step' in input && baseOf(input.step) === step);
}

/** Returns what an event can be for one saga. An event with sealed fields may be unreadable here, and is nothing then. */
export function readInputsFor(inputs: SagaInputs, event: Envelope, id: string) {
  try {
    return inputs.read(event).flatMap((each) => ('id' in each && each.id === id ? (each.rivals ?? [each.input]) : []));
  } catch {
    return [];
  }
}
