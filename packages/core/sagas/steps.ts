import { nameOf, type CommandType, type EventType } from '@tradewind/messages/contract.ts';
import { checkName, findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import { checkFieldOfEach, checkFieldOfSome } from '@tradewind/messages/named-field.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { checkReach } from '../commands/owner.ts';
import { hasOwnQueue } from '../commands/queues.ts';
import type { ChildStep, CommandStep, EventStep, SagaDefinition, StepDefinition, TimeStep } from './definition.ts';
import type { Plan, StepFlow } from './domain/events.ts';
import { checkPivot, oweUndo } from './lasting-effects.ts';
import { answerNamesOf } from './needs.ts';
import { checkOptions, defaultData, flowingOf, functionOf, type FlowOptions } from './step-flow.ts';

/** A saga while its steps are declared. */
export interface Draft extends SagaDefinition {
  /** The part of the plan that the next step joins. */
  section: 'steps' | 'afterwards';
  /** The step that was declared last, and whether its stage is in the plan. */
  last: { name: string; planned: boolean } | undefined;
  /** The refusal that is due unless an undo follows the last step. */
  owedUndo?: CodedError | undefined;
  /** The repeat that the next step is part of. */
  within?: string | undefined;
  /** What is probably a mistake in the options of the saga and of its steps. */
  warnings?: string[];
}

const MAX_NAME_LENGTH = 48;

interface CommandOptions
  extends
    FlowOptions,
    Partial<Pick<CommandStep, 'name' | 'key' | 'reason' | 'attempts' | 'pivot' | 'mayStay' | 'owner' | 'shared'>> {
  done: EventType | readonly EventType[];
  rejected?: EventType | readonly EventType[];
  tolerated?: EventType | readonly EventType[];
  timeout?: Duration;
  data?: unknown;
  detail?(event: never): string;
}

const ATTEMPTS_WITH_TIMEOUT = 3;
const PLACEMENT = 'name alongside retired when';

export function commandStep(saga: string, send: CommandType, options: CommandOptions): CommandStep {
  checkCommand(saga, send);
  const known = `done rejected tolerated data timeout attempts pivot mayStay owner shared key reason detail each by atOnce ${PLACEMENT}`;
  checkOptions(`${nameOf(send)} in the saga ${saga}`, options, known);
  const { name = kebabCase(send.formerly ?? send.type), timeout, data = defaultData } = options;
  const { attempts = timeout === undefined ? Infinity : ATTEMPTS_WITH_TIMEOUT } = options;
  const what = `the step ${name} of the saga ${saga}`;
  if (!(Number.isInteger(attempts) || attempts === Infinity) || attempts < 1)
    refuseDeclaration(`${what} needs one attempt or more`);
  checkReach(what, options);
  const step = { reason: `${name}-rejected`, ...options, ...answersOf(what, options), name, send, attempts, data };
  const limit = { ...timeoutOf(what, timeout), declaresNoLimit: (options.attempts ?? timeout) === undefined };
  const declaredAt = new Error(`${what} is declared here`);
  return { ...step, kind: 'command', ...flowingOf(what, options), ...limit, declaredAt } as CommandStep;
}

function checkCommand(saga: string, send: CommandType): void {
  if (send?.kind !== 'command')
    refuseDeclaration(
      `a step of the saga ${saga} needs a command of a contract, and got ${send?.type ?? String(send)}`,
    );
  if (!hasOwnQueue(send))
    refuseDeclaration(`the saga ${saga} cannot send ${nameOf(send)}, which has no queue of its own`);
}

function answersOf(what: string, options: CommandOptions): Pick<CommandStep, 'done' | 'rejected' | 'tolerated'> {
  const [done, rejected] = [[options.done].flat(), [options.rejected ?? []].flat()];
  const tolerated = [options.tolerated ?? []].flat();
  if (done.length === 0 || [...done, ...rejected, ...tolerated].some((answer) => answer?.kind !== 'event'))
    refuseDeclaration(`${what} needs events as its answers, at least one as done`);
  const both = done.find((answer) => rejected.includes(answer));
  if (both) refuseDeclaration(`${what} has ${nameOf(both)} as done and as rejected`);
  const twice = tolerated.find((answer) => done.includes(answer) || rejected.includes(answer));
  if (twice) refuseDeclaration(`${what} tolerates ${nameOf(twice)}: list it neither as done nor as rejected`);
  if (options.key !== undefined)
    checkFieldOfSome(`the key of ${what}`, options.key, [...done, ...rejected, ...tolerated]);
  return { done, rejected, tolerated };
}

interface WaitOptions extends FlowOptions {
  name?: string;
  key: string;
  timeout?: Duration;
  until?: unknown;
  early?: boolean;
  match?: unknown;
}

export function eventStep(saga: string, awaited: EventType | readonly EventType[], options: WaitOptions): EventStep {
  const [event, ...others] = [awaited].flat();
  if (!event || [event, ...others].some((each) => each?.kind !== 'event') || typeof options?.key !== 'string')
    refuseDeclaration(`waitFor of the saga ${saga} needs an event, and as key the field that has the id of the saga`);
  const { name = kebabCase(event.formerly ?? event.type), key, timeout } = options;
  const what = `the step ${name} of the saga ${saga}`;
  checkFieldOfEach(`the key of ${what}`, key, [event, ...others]);
  const due = deadlineOf(what, options);
  const early = options.early === true;
  const flowing = flowingOf(what, options, due);
  const matching = options.match !== undefined && {
    match: functionOf(what, 'match', options.match) as NonNullable<EventStep['match']>,
    traits: [...flowing.traits, 'match' as const],
  };
  return {
    kind: 'event',
    name,
    event,
    others,
    key,
    early,
    ...flowing,
    ...matching,
    ...timeoutOf(what, timeout),
  };
}

export function deadlineOf(
  what: string,
  { timeout, until, tolerated }: Omit<WaitOptions, 'key'>,
): StepDefinition['due'] {
  if (timeout !== undefined && until !== undefined) refuseDeclaration(`${what} has timeout and until: keep one`);
  if (tolerated && (timeout ?? until) === undefined) refuseDeclaration(`${what} has no timeout to tolerate`);
  return until === undefined ? undefined : { returns: 'date', compute: functionOf(what, 'until', until) };
}

/** @param end a duration, or a function that returns what `returns` says. */
export function timeStep(
  saga: string,
  end: unknown,
  options: FlowOptions & { name?: string },
  returns: 'duration' | 'date' = 'duration',
): TimeStep {
  const { name = 'wait' } = options;
  const what = `the step ${name} of the saga ${saga}`;
  if (returns === 'duration' && typeof end !== 'function')
    return { kind: 'time', name, ...flowingOf(what, options), timeoutMs: toMilliseconds(end as Duration, what) };
  return { kind: 'time', name, ...flowingOf(what, options, { returns, compute: functionOf(what, 'its date', end) }) };
}

export function timeoutOf(what: string, timeout: Duration | undefined): { timeoutMs?: number } {
  return timeout === undefined ? {} : { timeoutMs: toMilliseconds(timeout, `the timeout of ${what}`) };
}

type ChildOptions = FlowOptions & {
  name?: string;
  reason?: string;
  data?: unknown;
  alongside?: boolean;
  retired?: boolean;
};

/** Adds a step that runs another saga, and the compensation that cancels it. */
export function addChild(draft: Draft, saga: ChildStep['saga'], options: ChildOptions): Draft {
  checkChild(draft, saga);
  const { name = saga.definition.title, reason = `${name}-rejected`, data = defaultData } = options;
  const what = `the step ${name} of the saga ${draft.name}`;
  checkOptions(what, options, `data tolerated reason each by atOnce ${PLACEMENT}`);
  const { traits = [], ...flowing } = flowingOf(what, options);
  const step: ChildStep = {
    kind: 'child',
    name,
    saga,
    reason,
    data: functionOf(what, 'data', data),
    ...flowing,
    traits: [...traits, 'child'],
  };
  const added = addStep(draft, step, options);
  if (draft.section === 'afterwards') return added;
  return withCompensation(added, step, { kind: 'child', name: `undo-${name}`, saga, reason, data: step.data }, false);
}

function checkChild({ name, contract }: Draft, saga: ChildStep['saga']): void {
  if (saga?.kind !== 'saga') refuseDeclaration(`child of the saga ${name} needs a saga`);
  const { title, contract: own, format, subject } = saga.definition;
  const what = `the saga ${title} cannot be a child of ${name}`;
  if (own.service !== contract.service)
    refuseDeclaration(`${what}: it must be of the same service, ${contract.service}`);
  if (format ?? subject) refuseDeclaration(`${what}: it has a format or a subject`);
}

export function addStep(
  draft: Draft,
  declared: StepDefinition,
  { alongside = false, retired = false }: { alongside?: boolean; retired?: boolean },
): Draft {
  const { section, last, plan, within } = draft;
  const step = { ...declared, afterwards: section === 'afterwards', ...(within && { within }) };
  if (draft.owedUndo) refuseAndGoOn(draft.owedUndo);
  checkPlace(draft, step, alongside);
  checkPivot(draft.title, step, alongside);
  const joins = alongside && last?.planned === true;
  const stages = placed(plan[section], step.name, joins);
  const added: Draft = {
    ...draft,
    steps: withStep(draft, step),
    plan: retired ? plan : withFlow({ ...plan, [section]: stages }, step),
    last: { name: step.name, planned: joins || !retired },
    owedUndo: oweUndo(draft.title, step),
  };
  if (added.plan.flow) checkFlow(added);
  return added;
}

function placed(stages: string[][], step: string, joins: boolean): string[][] {
  return joins ? [...stages.slice(0, -1), [...(stages.at(-1) ?? []), step]] : [...stages, [step]];
}

/** Records in a plan what sets a step apart, if anything does. */
export function withFlow(
  plan: Plan,
  { name, traits = [], within, list }: StepDefinition,
  more?: Partial<StepFlow>,
): Plan {
  if (traits.length === 0 && within === undefined) return plan;
  const flow = { traits: [...traits], ...(within && { within }), ...(list && { atOnce: list.atOnce }), ...more };
  return { ...plan, flow: { ...plan.flow, [name]: flow } };
}

function checkPlace({ name, section, last }: Draft, step: StepDefinition, alongside: boolean): void {
  const what = `the step ${step.name} of the saga ${name}`;
  if (alongside && !last) refuseDeclaration(`${what} has no step to run alongside`);
  if (section === 'steps' || step.traits?.includes('tolerated')) return;
  const cause = whatCancels(step);
  const hint = step.traits?.includes('check') ? '' : ': give it tolerated: true';
  if (cause) refuseDeclaration(`${what} comes after confirm(), so no ${cause} can cancel it${hint}`);
}

function whatCancels({ kind, timeoutMs, due, traits = [] }: StepDefinition): string | undefined {
  if (kind === 'event' || kind === 'reply') return (timeoutMs ?? due) === undefined ? undefined : 'timeout';
  return traits.find((trait) => trait === 'child' || trait === 'repeat' || trait === 'check');
}

function checkFlow({ name, format, plan, steps, section }: Draft): void {
  if (format) refuseDeclaration(`the saga ${name} has a format, which can only store a straight line of steps`);
  const definitionsOf = (names: string[]) => names.flatMap((each) => steps.get(each) ?? []);
  const together = definitionsOf(plan[section].at(-1) ?? []);
  const wait = together.find(({ kind }) => kind === 'event' || kind === 'time');
  if (wait && together.some(({ list }) => list))
    refuseDeclaration(`the step ${wait.name} of the saga ${name} cannot wait alongside a list`);
  const all = definitionsOf([...plan.steps, ...plan.afterwards].flat());
  const answersOfLists = (isList: boolean) =>
    new Set(all.filter(({ list }) => !!list === isList).flatMap(answerNamesOf));
  const both = findRepeated([...answersOfLists(true), ...answersOfLists(false)]);
  if (both) refuseDeclaration(`the saga ${name} gets ${both} for a list and for a single step: make both steps lists`);
}

export function addCompensation(draft: Draft, compensation: CommandStep, retired: boolean): Draft {
  const { last, section } = draft;
  const what = `the compensation ${compensation.name} of the saga ${draft.name}`;
  const step = last && draft.steps.get(last.name);
  if (step?.kind !== 'command') refuseDeclaration(`${what} must follow a step that sends a command`);
  if (section === 'afterwards') refuseDeclaration(`${what} comes after confirm(), where nothing is undone`);
  if (compensation.send.service !== step.send.service)
    refuseDeclaration(`${what} must go to ${step.send.service}, which alone knows whether the step was done`);
  checkCompensation(what, compensation, step);
  // A retired compensation leaves the step of new sagas without one.
  const undoes = !retired || !draft.plan.steps.flat().includes(step.name);
  if (!retired && step.pivot) refuseDeclaration(`${what} follows a pivot, which is never undone: keep one of them`);
  return { ...withCompensation(draft, step, compensation, retired), ...(undoes && { owedUndo: undefined }) };
}

function checkCompensation(what: string, { traits = [], key }: CommandStep, { list }: CommandStep): void {
  if (traits.length > 0)
    refuseDeclaration(`${what} undoes everything that its step has done, and takes no ${traits[0]}`);
  if (list && key !== undefined)
    refuseDeclaration(`${what} undoes a list, so the option key cannot tell its answers apart`);
}

function withCompensation(draft: Draft, step: StepDefinition, declared: StepDefinition, retired: boolean): Draft {
  const { plan, within } = draft;
  const { name: undoes, traits = [], list } = step;
  const inherited = traits.filter((trait) => trait === 'each' || trait === 'child');
  const compensation = { ...declared, undoes, traits: inherited, ...(list && { list }), ...(within && { within }) };
  const steps = withStep(draft, compensation);
  if (retired || !plan.steps.flat().includes(undoes)) return { ...draft, steps };
  if (Object.hasOwn(plan.undo, undoes))
    refuseDeclaration(
      `the compensation ${declared.name} of the saga ${draft.name} follows a step that has one already`,
    );
  return {
    ...draft,
    steps,
    plan: withFlow({ ...plan, undo: { ...plan.undo, [undoes]: declared.name } }, compensation),
  };
}

function withStep({ name, steps }: Draft, step: StepDefinition): Map<string, StepDefinition> {
  checkName(`a step of the saga ${name}`, step.name, MAX_NAME_LENGTH);
  if (steps.has(step.name)) refuseDeclaration(`the saga ${name} has two steps called ${step.name}: give one a name`);
  return new Map([...steps, [step.name, step]]);
}
