import type { Clock } from '@tradewind/chassis/clock.ts';
import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { SagaInputs } from '@tradewind/core/sagas/runtime/inputs.ts';
import type { AwaitedStep, TimerData } from '@tradewind/core/sagas/timer.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Plan } from '../plan/plan.ts';
import type { Breach } from './breach.ts';
import { findSaga } from './find-saga.ts';
import { checkWait, listPublished, readInputsFor } from './missed-events.ts';

type Append = Parameters<EventStore['append']>;

interface Simulation {
  plan: Plan;
  durable: SystemMemory;
  clock: Clock;
  breaches: Breach[];
  activeFaults: { databaseSkewMs: number };
  declarationOf(service: string): DeclaredService | undefined;
}

/** A process that starts after an outage excuses only the timers that have been due for some time. */
const NOTICED_MS = 2_000;

/** The steps that a saga has stopped waiting for at its timer. */
interface Timeout {
  service: string;
  definition: SagaDefinition;
  id: string;
  steps: AwaitedStep[];
}

/** Checks each commit by which a saga gives up a step: somebody has declared that limit, and no answer came in time. */
export class TimeoutWatch {
  readonly #simulation: Simulation;
  /** When each wait was first stored, by its `commandId`. */
  readonly #begunAt = new Map<string, number>();
  #absence: { services: string[]; from: number; to: number } | undefined;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Notes that the databases of these services have been away since a time, and are back now. */
  noteAbsence(services: string[], from: number): void {
    this.#absence = { services, from, to: this.#simulation.clock.now() };
  }

  /** Wraps the store of a service. After a restore or between two versions, a timer may not fit its saga, so nothing is checked. */
  around<Store extends EventStore>(store: Store, name: string): Store {
    const { plan, durable, clock } = this.#simulation;
    const service = this.#simulation.declarationOf(name);
    if (!service || plan.restorable || plan.release) return store;
    const append = async (...[writes, effects]: Append) => {
      const timeout = findTimeout(service, durable.of(name).store.timers, [writes, effects], clock.now());
      const versions = await store.append(writes, effects);
      for (const { commandId } of (effects?.timers?.set ?? []).flatMap(awaitedBy))
        if (!this.#begunAt.has(commandId)) this.#begunAt.set(commandId, clock.now());
      if (timeout) this.#check(timeout);
      return versions;
    };
    return { ...store, append };
  }

  #check(timeout: Timeout): void {
    const { service, definition, id, steps } = timeout;
    const report = (invariant: string, what: string) => {
      const detail = `${definition.title} ${id} has given up ${steps.map(({ step }) => step).join(' and ')}, ${what}`;
      this.#simulation.breaches.push({ invariant, subject: id, detail });
    };
    const hasNoLimit = ({ step }: AwaitedStep) => {
      const declared = definition.steps.get(step);
      return declared?.kind === 'command' && declared.declaresNoLimit;
    };
    if (steps.every(hasNoLimit)) report('only-declared-limits-end-sagas', 'which has no limit');
    // A service whose clock is wrong, or whose database's is, has another idea of what is in time.
    const { plan, durable, breaches, activeFaults } = this.#simulation;
    if (plan.faults.some((fault) => fault.kind === 'clock-jump' && fault.replica.service === service)) return;
    if (activeFaults.databaseSkewMs !== 0) return;
    for (const { step, commandId } of steps)
      breaches.push(...checkWait(durable, { definition, id, step }, this.#begunAt.get(commandId) ?? -Infinity));
    if (steps.every((step) => this.#hasAnswerInTime(timeout, step)))
      report('an-answer-in-time-wins', 'although its answer was stored in time');
    if (steps.every((step) => this.#fellDueInAbsence(timeout, step)))
      report('an-outage-uses-no-attempt', 'whose time ran out while its own database was away');
  }

  #fellDueInAbsence({ service, definition }: Timeout, { step, dueAt = -Infinity }: AwaitedStep): boolean {
    if (!this.#absence?.services.includes(service) || definition.steps.get(step)?.kind !== 'command') return false;
    return this.#absence.from < dueAt && dueAt < this.#absence.to - NOTICED_MS;
  }

  #hasAnswerInTime({ service, definition, id }: Timeout, { step, commandId, dueAt = -Infinity }: AwaitedStep): boolean {
    // Only the saga's state of that time could tell whether an event has matched.
    if (definition.steps.get(step)?.traits?.includes('match')) return false;
    const { durable } = this.#simulation;
    const own = durable.of(service).store.events;
    const published = listPublished(durable, definition);
    const begunAt = this.#begunAt.get(commandId) ?? Infinity;
    const isUsed = (event: Envelope) => own.some((each) => each.event.causationid === event.id);
    const inputs = new SagaInputs(definition);
    const ends = (event: Envelope) =>
      readInputsFor(inputs, event, id).some(
        (input) =>
          'step' in input && baseOf(input.step) === step && (!('isAnswer' in input) || event.causationid === commandId),
      );
    // A second copy of an event that came before the wait is no answer.
    const firstCopies = new Map(published.toReversed().map((each) => [each.event.id, each]));
    return [...own, ...firstCopies.values()].some(
      ({ at, event }) => at > begunAt && Math.max(at, Date.parse(event.time)) < dueAt && ends(event) && !isUsed(event),
    );
  }
}

/** Finds the waits for an answer or an event that have expired, and that an append of a saga's timer ends. */
function findTimeout(service: DeclaredService, timers: Map<string, Timer>, [writes, effects]: Append, now: number) {
  if (!writes.some(({ events }) => events.some(givesUp))) return undefined;
  const { set = [], clear = [] } = effects?.timers ?? {};
  const [before] = [...set.map(({ id }) => id), ...clear].flatMap((id) => timers.get(id) ?? []);
  return before && findExpired(service, before, set, now);
}

/** Finds the waits of the timer `before` that have expired, and that do not go on in the timers that are `set` now. */
function findExpired(service: DeclaredService, before: Timer, set: readonly Timer[], now: number) {
  const { saga = '', id = '' } = (before.data ?? {}) as TimerData;
  const definition = findSaga(service.parts, saga)?.definition;
  const goOn = set.flatMap(awaitedBy).map(({ commandId }) => commandId);
  const steps = awaitedBy(before).filter(({ step, commandId, dueAt = now }) => {
    const kind = definition?.steps.get(step)?.kind;
    return (
      (kind === 'command' || kind === 'event' || kind === 'reply') &&
      dueAt <= Math.max(now, before.dueAt) &&
      !goOn.includes(commandId)
    );
  });
  return definition && steps.length > 0 ? { service: service.name, definition, id, steps } : undefined;
}

/** A timer may still list steps that are done, so only the events tell a timeout from a resend. */
function givesUp({ type, causationid, data }: Pick<Envelope, 'type' | 'causationid' | 'data'>): boolean {
  const isEnd = asRecord(data)['reason'] === 'step-timed-out' || type.includes('saga-step-tolerated');
  return isEnd && causationid.endsWith(':timeout');
}

function awaitedBy({ data }: Timer): AwaitedStep[] {
  return (data as TimerData | null)?.awaited ?? [];
}
