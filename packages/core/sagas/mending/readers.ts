import type { SagaDefinition, StepDefinition, StepFunction } from '../definition.ts';
import { baseOf } from '../domain/instance.ts';
import type { Underway } from '../domain/state.ts';
import { answerNamesOf } from '../needs.ts';
import type { Arguments } from '../runtime/arguments.ts';
import { isEvent } from '../step-flow.ts';

/** A function that has used its stand-ins this often is in a loop that only real data would end. */
const MAX_USES = 10_000;

/** A step or a compensation that reads an answer. */
export interface Reader {
  step: StepDefinition;
  /** The name of the answer's event. */
  answer: string;
}

/**
 * Finds a step or a compensation that may still run, and whose functions read the answer of a pending step.
 * @param known the saga's input and the answers that it has.
 */
export function findReader(
  steps: SagaDefinition['steps'],
  saga: Underway,
  skipped: StepDefinition,
  known: Arguments,
): Reader | undefined {
  const reads = (step: StepDefinition, answer: string) =>
    (isEvent(step.when) && step.when.type === answer) ||
    functionsOf(step).some((each) => mentions(each, answer) || looksUp(each, answer, known));
  const readers = stepsAfter(steps, saga, skipped).flatMap((step) =>
    answerNamesOf(skipped).flatMap((answer) => (reads(step, answer) ? { step, answer } : [])),
  );
  return readers[0];
}

/** Lists the steps of later stages and rounds, and the compensations that a cancellation could still need. */
function stepsAfter(steps: SagaDefinition['steps'], saga: Underway, { name, within }: StepDefinition) {
  const { stages, pending, plan, status } = saga;
  const at = stages.findIndex((stage) => pending.some(({ step }) => stage.includes(step)));
  const isInRound = (step: string) => within !== undefined && steps.get(step)?.within === within;
  const ofRounds = status === 'compensating' ? [] : Object.keys(plan.flow ?? {}).filter(isInRound);
  const later = [...stages.slice(at + 1).flatMap((stage) => stage.map(baseOf)), ...ofRounds];
  const isUndone = ([step]: [string, string]) => status === 'running' && (step === name || later.includes(step));
  const undos = Object.entries(plan.undo).filter(isUndone);
  return [...new Set([...later, ...undos.map(([, undo]) => undo)])].flatMap((step) => steps.get(step) ?? []);
}

function functionsOf(step: StepDefinition): StepFunction<unknown>[] {
  const all = ['data' in step && step.data, !isEvent(step.when) && step.when, step.list?.each, step.due?.compute];
  if (step.kind === 'reply') all.push(step.from, step.asked);
  return all.filter((each) => typeof each === 'function') as StepFunction<unknown>[];
}

/** The text of a function also shows a read that depends on an answer which is still to come. */
function mentions(call: StepFunction<unknown>, answer: string): boolean {
  return String(call)
    .split(/[^\w$]+/)
    .includes(answer);
}

/** A trial call also shows a read in another function. The answers that are still to come get stand-ins. */
function looksUp(call: StepFunction<unknown>, answer: string, { input, answers }: Arguments): boolean {
  const standIn = createStandIn();
  let isRead = false;
  const note = (name: string | symbol) => (isRead ||= name === answer);
  const watched = new Proxy(answers, {
    get: (_, name) => (note(name), (Reflect.get(answers, name) as unknown) ?? standIn),
    has: (_, name) => (note(name), true),
    getOwnPropertyDescriptor: (_, name) => (note(name), Reflect.getOwnPropertyDescriptor(answers, name)),
    ownKeys: () => (note(answer), Reflect.ownKeys(answers)),
  });
  try {
    call(input, watched, { round: 1, item: standIn, now: 0 });
  } catch {
    // The function may refuse a stand-in. What it has read until then still counts.
  }
  return isRead;
}

/** Returns a value that has every field, can be called, and converts to a number or a text. */
function createStandIn(): unknown {
  let uses = 0;
  const standIn: unknown = new Proxy(() => undefined, {
    get(_, name) {
      if ((uses += 1) > MAX_USES) throw new RangeError('the function does not end without real data');
      if (name === Symbol.toPrimitive) return () => 1;
      return name === Symbol.iterator ? () => [standIn].values() : standIn;
    },
    apply: () => standIn,
  });
  return standIn;
}
