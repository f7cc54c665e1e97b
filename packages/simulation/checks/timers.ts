import { toScheduleTimer } from '@tradewind/core/parts/schedule-names.ts';
import type { StepDefinition } from '@tradewind/core/sagas/definition.ts';
import { findStep } from '@tradewind/core/sagas/find-step.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { toFailedSaga, type AwaitedStep, type TimerData } from '@tradewind/core/sagas/timer.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { findSaga } from './find-saga.ts';

/** A stored timer, classified by what it waits for. */
export type AwaitedTimer = { what: string } &
  /** The timer waits for the answer to a command, which must come soon. */
  (
    | { for: 'answer'; command?: WaitingCommand | undefined }
    /** The timer waits for a time that the system chose, to which the simulation may jump. */
    | { for: 'time'; dueAt: number }
    /** The timer waits for an external event or another saga, without a timeout. */
    | { for: 'ever' }
    | { for: 'operator'; saga: string; id: string }
  );

/** The first command that a saga waits for. */
interface WaitingCommand {
  id: string;
  saga: string;
  sagaId: string;
  queue: string;
}

/** Lists the timers of sagas and of hand-written parts. */
export function listTimers({ system, durable }: Simulation): AwaitedTimer[] {
  return system.services.flatMap((service) =>
    [...durable.of(service.name).store.timers.values()]
      .filter((timer) => !toScheduleTimer(timer))
      .map((timer) => classify(service, timer, durable)),
  );
}

/** Lists the next tick of each schedule, unless it is held back. `at` is in epoch milliseconds. */
export function listTicks({ system, durable, schedules }: Simulation): { at: number; what: string }[] {
  return system.services
    .flatMap(({ name }) => [...durable.of(name).store.timers.values()].flatMap((timer) => toScheduleTimer(timer) ?? []))
    .filter(({ tick }) => !schedules.holdsBack(tick))
    .map(({ schedule, id, tick: at = 0 }) => ({
      at,
      what: `the schedule ${schedule} does not run its tick for ${id}`,
    }));
}

function classify({ name: service, parts }: DeclaredService, timer: Timer, durable: SystemMemory): AwaitedTimer {
  const { dueAt } = timer;
  if (!parts.some(isSaga)) return { for: 'time', dueAt, what: `${service} waits for its timer ${timer.id}` };
  const { saga: stored = '', id = timer.id, awaited: listed = [] } = timer.data as TimerData;
  const { name, definition } = findSaga(parts, stored) ?? { name: stored };
  const failed = toFailedSaga(timer);
  if (failed)
    return {
      for: 'operator',
      saga: name,
      id: failed.id,
      what: `${failed.step} of ${name} ${id} has failed: ${failed.detail}`,
    };
  const awaited = withoutAnswered(listed, (step) => findStep(definition?.steps, step), service, durable);
  const what = `${name} ${id} waits at ${awaited.map(({ step }) => step).join(' and ')}`;
  const kinds = awaited.map(({ step }) => waitOf(findStep(definition?.steps, step)));
  const [command] = awaited.flatMap(({ step, commandId }) => {
    const declared = findStep(definition?.steps, step);
    return declared?.kind === 'command' ? { id: commandId, saga: name, sagaId: id, queue: declared.send.queue } : [];
  });
  return toAwaited(kinds, { dueAt, what, command });
}

/** A timer that also waits for a time or an event lists an answered command until it fires next. */
function withoutAnswered(
  listed: AwaitedStep[],
  stepOf: (name: string) => StepDefinition | undefined,
  service: string,
  durable: SystemMemory,
): AwaitedStep[] {
  if (listed.every(({ step }) => waitOf(stepOf(step)) === 'answer') || listed.length < 2) return listed;
  const eventsOf = (name: string) => durable.of(name).store.events.map(({ event }) => event);
  const taken = new Set(eventsOf(service).map(({ causationid }) => causationid));
  return listed.filter(({ step, commandId }) => {
    const declared = stepOf(step);
    if (declared?.kind !== 'command') return true;
    return !eventsOf(declared.send.service).some(({ id, causationid }) => causationid === commandId && taken.has(id));
  });
}

function toAwaited(
  kinds: ReturnType<typeof waitOf>[],
  { dueAt, what, command }: { dueAt: number; what: string; command: WaitingCommand | undefined },
): AwaitedTimer {
  if (kinds.length === 0 || kinds.includes('answer')) return { for: 'answer', what, command };
  return kinds.includes('time') ? { for: 'time', dueAt, what } : { for: 'ever', what };
}

function waitOf(step: StepDefinition | undefined): 'answer' | 'time' | 'ever' {
  if ((step?.timeoutMs ?? step?.due) !== undefined) return 'time';
  return step && ['event', 'reply', 'child', 'parent'].includes(step.kind) ? 'ever' : 'answer';
}
