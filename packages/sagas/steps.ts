import { hasOwnQueue } from '@tradewind/declaration/service.ts';
import { nameOf, type CommandType, type EventType } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import type { CommandStep, EventStep, SagaDefinition, StepDefinition, TimeStep } from './definition.ts';

/** A saga while its steps are declared. */
export interface Draft extends SagaDefinition {
  /** The part of the plan that the next step joins. */
  section: 'steps' | 'afterwards';
  /** The step that was declared last, and whether its stage is in the plan. */
  last: { name: string; planned: boolean } | undefined;
}

const MAX_NAME_LENGTH = 48;

interface CommandOptions extends Partial<Pick<CommandStep, 'name' | 'key' | 'reason' | 'attempts'>> {
  done: EventType | readonly EventType[];
  rejected?: EventType | readonly EventType[];
  timeout?: Duration;
  data?(input: never, answers: never): unknown;
  detail?(event: never): string;
}

export function commandStep(saga: string, send: CommandType, options: CommandOptions): CommandStep {
  checkCommand(saga, send);
  checkOptions(`${nameOf(send)} in the saga ${saga}`, options);
  const {
    name = kebabCase(send.formerly ?? send.type),
    attempts = 3,
    timeout,
    data = (input: unknown) => input,
  } = options;
  const what = `the step ${name} of the saga ${saga}`;
  if (!(Number.isInteger(attempts) || attempts === Infinity) || attempts < 1)
    refuseDeclaration(`${what} needs one attempt or more`);
  const step = { reason: `${name}-rejected`, ...options, ...answersOf(what, options), name, send, attempts, data };
  return { ...step, kind: 'command', ...timeoutOf(what, timeout) } as CommandStep;
}

function checkCommand(saga: string, send: CommandType): void {
  if (send?.kind !== 'command')
    refuseDeclaration(
      `a step of the saga ${saga} needs a command of a contract, and got ${send?.type ?? String(send)}`,
    );
  if (!hasOwnQueue(send))
    refuseDeclaration(`the saga ${saga} cannot send ${nameOf(send)}, which has no queue of its own`);
}

const OPTIONS = 'done rejected data timeout attempts alongside key reason detail name retired'.split(' ');

/**
 * Refuses unknown options. Node.js runs a file whatever its types say, and a misspelt option would silently change the
 * saga.
 */
function checkOptions(what: string, options: object): void {
  const unknown = Object.keys(options).find((option) => !OPTIONS.includes(option));
  if (unknown) refuseDeclaration(`${what} has the option ${unknown}: there are ${OPTIONS.join(', ')}`);
}

function answersOf(what: string, options: CommandOptions): Pick<CommandStep, 'done' | 'rejected'> {
  const [done, rejected] = [[options.done].flat(), [options.rejected ?? []].flat()];
  if (done.length === 0 || [...done, ...rejected].some((answer) => answer?.kind !== 'event'))
    refuseDeclaration(`${what} needs events as its answers, at least one as done`);
  const both = done.find((answer) => rejected.includes(answer));
  if (both) refuseDeclaration(`${what} has ${nameOf(both)} as done and as rejected`);
  return { done, rejected };
}

export function eventStep(
  saga: string,
  event: EventType,
  { name, key, timeout }: { name?: string; key: string; timeout?: Duration },
): EventStep {
  if (event?.kind !== 'event' || typeof key !== 'string')
    refuseDeclaration(`waitFor of the saga ${saga} needs an event, and as key the field that has the id of the saga`);
  const named = name ?? kebabCase(event.formerly ?? event.type);
  return { kind: 'event', name: named, event, key, ...timeoutOf(`the step ${named} of the saga ${saga}`, timeout) };
}

export function timeStep(saga: string, duration: Duration, { name = 'wait' }: { name?: string }): TimeStep {
  return { kind: 'time', name, timeoutMs: toMilliseconds(duration, `the step ${name} of the saga ${saga}`) };
}

function timeoutOf(what: string, timeout: Duration | undefined): { timeoutMs?: number } {
  return timeout === undefined ? {} : { timeoutMs: toMilliseconds(timeout, `the timeout of ${what}`) };
}

export function addStep(
  draft: Draft,
  step: StepDefinition,
  { alongside = false, retired = false }: { alongside?: boolean; retired?: boolean },
): Draft {
  const { section, last, plan } = draft;
  checkPlace(draft, step, alongside);
  const joins = alongside && last?.planned === true;
  const before = plan[section];
  const stages = joins ? [...before.slice(0, -1), [...(before.at(-1) ?? []), step.name]] : [...before, [step.name]];
  return {
    ...draft,
    steps: withStep(draft, { ...step, afterwards: section === 'afterwards' }),
    plan: retired ? plan : { ...plan, [section]: stages },
    last: { name: step.name, planned: joins || !retired },
  };
}

function checkPlace({ name, section, last }: Draft, step: StepDefinition, alongside: boolean): void {
  const what = `the step ${step.name} of the saga ${name}`;
  if (alongside && !last) refuseDeclaration(`${what} has no step to run alongside`);
  if (section === 'afterwards' && step.kind === 'event' && step.timeoutMs !== undefined)
    refuseDeclaration(`${what} comes after confirm(), so no timeout can cancel it`);
}

export function addCompensation(draft: Draft, compensation: CommandStep, retired: boolean): Draft {
  const { plan, last, section } = draft;
  const what = `the compensation ${compensation.name} of the saga ${draft.name}`;
  const step = last && draft.steps.get(last.name);
  if (step?.kind !== 'command') refuseDeclaration(`${what} must follow a step that sends a command`);
  if (section === 'afterwards') refuseDeclaration(`${what} comes after confirm(), where nothing is undone`);
  if (compensation.send.service !== step.send.service)
    refuseDeclaration(`${what} must go to ${step.send.service}, which alone knows whether the step was done`);
  const steps = withStep(draft, { ...compensation, undoes: step.name });
  if (retired || !plan.steps.flat().includes(step.name)) return { ...draft, steps };
  if (Object.hasOwn(plan.undo, step.name)) refuseDeclaration(`${what} follows a step that has one already`);
  return { ...draft, steps, plan: { ...plan, undo: { ...plan.undo, [step.name]: compensation.name } } };
}

function withStep({ name, steps }: Draft, step: StepDefinition): Map<string, StepDefinition> {
  checkName(`a step of the saga ${name}`, step.name, MAX_NAME_LENGTH);
  if (steps.has(step.name)) refuseDeclaration(`the saga ${name} has two steps called ${step.name}: give one a name`);
  return new Map([...steps, [step.name, step]]);
}
