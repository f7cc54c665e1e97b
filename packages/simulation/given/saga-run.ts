import type { Clock } from '@tradewind/chassis/clock.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { EventWriter, eventTypeOf } from '@tradewind/core/parts/own-events.ts';
import { readStreamId } from '@tradewind/core/parts/stream-id.ts';
import type { CommandStep, SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { chooseStep } from '@tradewind/core/sagas/domain/choose-step.ts';
import { absent, underway, type SagaState } from '@tradewind/core/sagas/domain/state.ts';
import { transition, type SagaInput } from '@tradewind/core/sagas/domain/transition.ts';
import { announcedBy } from '@tradewind/core/sagas/runtime/announcements.ts';
import { SagaCommands } from '@tradewind/core/sagas/runtime/commands.ts';
import { SagaInputs } from '@tradewind/core/sagas/runtime/inputs.ts';
import { SagaTimers } from '@tradewind/core/sagas/runtime/saga-timers.ts';
import { sagaSettings } from '@tradewind/core/sagas/settings.ts';
import type { TimerData } from '@tradewind/core/sagas/timer.ts';
import { toWritten } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { DefinedMessage } from './story.ts';
import { BEGINNING } from './time.ts';

export interface SentCommand extends DefinedMessage {
  id: string;
  step: CommandStep;
  /** The step's name, with its round and the position of its item. */
  instance: string;
}

/** The in-memory state of one saga under test, with all messages that it has sent and published. */
export interface SagaRun {
  definition: SagaDefinition;
  now: number;
  state: SagaState;
  started?: { id: string; input: unknown };
  timer?: { dueAt: number; data: unknown } | undefined;
  sent: readonly SentCommand[];
  published: readonly DefinedMessage[];
}

const DEFAULTS = {
  stepTimeoutMs: sagaSettings.shape.STEP_TIMEOUT_MS.parse(undefined),
  reminderMs: sagaSettings.shape.REMINDER_MS.parse(undefined),
};

export function beginRun(definition: SagaDefinition): SagaRun {
  return { definition, now: BEGINNING, state: absent, sent: [], published: [] };
}

/**
 * Starts the saga with a parsed input. A start with another id belongs to another saga, and changes nothing.
 * @throws Refusal `id-invalid`
 */
export function start(run: SagaRun, data: unknown): SagaRun {
  const { input, id: idField, plan } = run.definition;
  const started = run.started ?? { id: readStreamId(data, idField), input: data };
  return apply({ ...run, started }, { type: 'start', input: toWritten(input.definition, data), plan });
}

/**
 * Hands an event to the saga, as its consumer does.
 * @param cause the command that the event answers.
 */
export function deliver(run: SagaRun, event: EventType, data: unknown, cause?: SentCommand): SagaRun {
  const envelope = { ...writerOf(run, cause?.id).message(event, data), subject: 'test' };
  return new SagaInputs(run.definition).read(envelope).reduce((each, addressed) => {
    if ('start' in addressed) return start(each, addressed.start);
    const { id, input, rivals } = addressed;
    if (id !== each.started?.id) return each;
    const commands = commandsOf(run);
    return apply(each, rivals ? chooseStep(rivals, each.state, (step) => commands.stepOf(step)) : input);
  }, run);
}

/** Ends an instance that waits for a reply, as the route of that reply does. */
export function reply(run: SagaRun, instance: string, event: EventType, data: unknown): SagaRun {
  return apply(run, { type: 'done', step: instance, answer: toWritten(event.definition, data) });
}

/** Advances the time, and fires the saga's timer each time that it is due. */
export function pass(run: SagaRun, ms: number): SagaRun {
  const end = run.now + ms;
  let current = run;
  while (current.timer && current.started && current.timer.dueAt <= end) {
    const due = { ...current, now: current.timer.dueAt };
    const data = current.timer.data as TimerData;
    current = apply(due, timersOf(due).toInput(current.started.id, due.state, data), data);
  }
  return { ...current, now: end };
}

/**
 * Applies one saga transition, and records what the runtime would commit for it.
 * @param before the timer that is due, if that is the input.
 */
export function apply(run: SagaRun, input: SagaInput, before?: TimerData): SagaRun {
  if (!run.started) return run;
  const { definition, state, started } = run;
  const commands = commandsOf(run);
  const result = transition(input, state, commands.rulesOf(started.id, run.now));
  const going = underway(result.after);
  const sent = result.asked.flatMap((pending): SentCommand[] => {
    const step = commands.stepOf(pending.step);
    const [task] = going ? commands.tasksFor(started.id, going, [pending], writerOf(run)) : [];
    if (!task || step.kind !== 'command') return [];
    const { type, definition: message } = step.send;
    return [
      { type, definition: message, data: task.envelope.data, id: task.envelope.id, step, instance: pending.step },
    ];
  });
  const published = announcedBy(definition, state, result, () => started.input).map((event) => ({
    ...event,
    definition: eventTypeOf(definition.contract, event).definition,
  }));
  const timers = timersOf(run).effectsOf(result, { id: started.id, traceparent: undefined, before });
  return {
    ...run,
    state: result.after,
    timer: timers ? timers.set?.[0] : run.timer,
    sent: [...run.sent, ...sent],
    published: [...run.published, ...published],
  };
}

function commandsOf({ definition }: SagaRun): SagaCommands {
  return new SagaCommands(definition);
}

function timersOf(run: SagaRun): SagaTimers {
  return new SagaTimers(run.definition, commandsOf(run), clockOf(run), DEFAULTS);
}

function writerOf(run: SagaRun, causationid = 'test'): EventWriter {
  const { id = 'test' } = run.started ?? {};
  const runtime = { clock: clockOf(run), random: seededRandom(0) };
  return new EventWriter({ contract: run.definition.contract, runtime }, id, { correlationid: id, causationid });
}

/** Returns a frozen clock, since time stands still within a transition. */
function clockOf({ now }: SagaRun): Clock {
  return { now: () => now, elapsed: () => now, sleep: () => Promise.resolve(), after: () => () => undefined };
}
