import type {
  Child,
  Condition,
  Design,
  Edition,
  List,
  Repeat,
  Send,
  Step,
  WaitFor,
  WaitForReply,
} from '../design/design.ts';
import { changeIn, isIn } from '../design/lookups.ts';
import type { Data } from '../design/visits.ts';
import { answerTo, mayBeRefused, type Command } from './effects.ts';

/** A command of a saga. If it is void, it may or may not have been done, and must be undone if it has an undo. */
export interface SentCommand extends Command {
  hasUndo: boolean;
  isVoid: boolean;
  /** It is sent once nothing can cancel the saga. */
  isFinal: boolean;
}

/** One way that a saga can go. */
export interface Course {
  commands: SentCommand[];
  answers: string[];
  /** The least time since the start. */
  elapsedMs: number;
  /** The least time from the start until nothing can cancel the saga, once it has come so far. */
  committedMs?: number;
  /** The reasons, of which one cancels the saga. */
  reasons: string[];
  /** It waits for an event without a deadline. */
  isWaiting?: true;
  /** The number of replies that have counted. */
  replies: number;
  /** How many commands had been sent when callers could no longer cancel. */
  sentBeforeCutoff?: number;
}

/** What the steps of one saga depend on. */
export interface Setting {
  design: Design;
  edition: Edition;
  beatMs: number;
  tenant: string | undefined;
  input: Data;
  round: number;
  /** The least time from the start until this round has begun. */
  roundMs: number;
  /** How many commands the course had when this round began. */
  sentBefore: number;
  operatorsCancel: boolean;
  /** Says whether an event of an entry can end a wait, and whether it has to. */
  signalOf(entry: string, wait: WaitFor, times: { roundMs: number; deadlineMs: number }): 'never' | 'may' | 'must';
}

export const START: Course = { commands: [], answers: [], elapsedMs: 0, reasons: [], replies: 0 };

/** Lists all ways in which steps can go on from a course, if nobody cancels the saga. It is the model of a saga. */
export function walk(steps: Step[], from: Course, setting: Setting): Course[] {
  const { design, edition } = setting;
  const present = steps.filter((step) => isIn(design, edition, step) && changeIn(design, edition, step) !== 'retired');
  return groupsOf(present).reduce(
    (courses, group) => courses.flatMap((course) => (isStopped(course) ? course : runGroup(group, course, setting))),
    [from],
  );
}

function isStopped({ reasons, isWaiting }: Course): boolean {
  return reasons.length > 0 || isWaiting === true;
}

/** Joins each step with those that run alongside it. */
function groupsOf(steps: Step[]): Step[][] {
  const groups: Step[][] = [];
  for (const step of steps)
    if ('alongside' in step && groups.length > 0) groups.at(-1)!.push(step);
    else groups.push([step]);
  return groups;
}

/** The steps of a group begin at the same time, and each is sent even if another is rejected. */
function runGroup(group: Step[], from: Course, setting: Setting): Course[] {
  const runNext = (step: Step) => (course: Course) =>
    run(step, { ...course, elapsedMs: from.elapsedMs }, setting).map((next) => ({
      ...next,
      elapsedMs: Math.max(next.elapsedMs, course.elapsedMs),
    }));
  return group.reduce((courses, step) => courses.flatMap(runNext(step)), [from]);
}

function run(step: Step, course: Course, setting: Setting): Course[] {
  if ('when' in step && !holds(step.when!, course, setting)) return [course];
  switch (step.kind) {
    case 'send':
      return send(step, course, setting);
    case 'waitFor':
      return waitFor(step, course, setting);
    case 'waitForReply':
      return waitForReply(step, course, setting);
    case 'wait':
      return [{ ...course, elapsedMs: course.elapsedMs + step.beats * setting.beatMs }];
    case 'child':
      return itemsOf(step.each, setting.input).reduce(
        (courses, input) => courses.flatMap((each) => runChild(step, each, { ...setting, input }, course.elapsedMs)),
        [course],
      );
    default:
      return 'condition' in step ? decide(step, course, setting) : [pass(step, course)];
  }
}

function pass({ kind }: { kind: 'confirm' | 'denyCancel' }, course: Course): Course {
  return kind === 'confirm' ? commit(course) : { ...course, sentBeforeCutoff: course.commands.length };
}

function decide(step: Extract<Step, { condition: Condition }>, course: Course, setting: Setting): Course[] {
  if (step.kind === 'repeat') return repeat(step, course, { ...setting, round: 1 });
  const isTrue = holds(step.condition, course, setting);
  if (step.kind === 'cancelIf') return [isTrue ? cancel(course, step.name) : course];
  return walk(isTrue ? step.steps : (step.otherwise ?? []), course, setting);
}

function holds(condition: Condition, { answers }: Course, { input }: Setting): boolean {
  return 'amountOver' in condition
    ? input.amount > condition.amountOver
    : answers.includes(condition.answer + condition.of);
}

function cancel(course: Course, reason: string): Course {
  return { ...course, reasons: [...course.reasons, reason] };
}

export function commit(course: Course): Course {
  return { ...course, committedMs: course.committedMs ?? course.elapsedMs };
}

function itemsOf(list: List | undefined, input: Data): Data[] {
  return list ? ['a', 'b'].map((slot, more) => ({ ...input, slot, amount: input.amount + more })) : [input];
}

function send(step: Send, from: Course, { design, tenant, input, round }: Setting): Course[] {
  const course = step.effect === 'pivot' ? commit(from) : from;
  const commands = itemsOf(step.each, input).map((item): SentCommand => ({
    to: step.to,
    tenant,
    data: { ...item, amount: item.amount + (step.hasData ? round - 1 : 0) },
    hasUndo: step.effect === 'undo',
    isVoid: false,
    isFinal: course.committedMs !== undefined,
  }));
  const answers = commands.map((command) => answerTo(design, command));
  const others = course.answers.filter((answer) => !answer.endsWith(step.to));
  const sent = { ...course, commands: [...course.commands, ...commands], answers: [...others, answers[0] + step.to] };
  const isRejected = answers.some((answer) => answer === 'refusal' || (answer === 'Denied' && !step.tolerated));
  return [
    isRejected ? cancel(sent, 'rejected') : sent,
    ...(commands.some((command) => mayBeRefused(design, command)) ? [cancel(sent, 'rejected')] : []),
    ...((step.timeoutMs ?? step.attempts) === undefined ? [] : [cancel(sent, 'step-timed-out')]),
  ];
}

function waitFor(step: WaitFor, course: Course, setting: Setting): Course[] {
  const { deadline, entries } = step;
  const deadlineMs = course.elapsedMs + (deadline ? deadline.beats * setting.beatMs : Infinity);
  // An earlier event cannot answer a round that has asked anew.
  const roundMs = course.commands.length > setting.sentBefore && !step.early ? setting.roundMs : 0;
  const signals = entries.map((entry) => setting.signalOf(entry, step, { roundMs, deadlineMs }));
  const answered = entries
    .filter((_, index) => signals[index] !== 'never')
    .map((entry) => ({ ...course, answers: [...course.answers, `Did${entry}`] }));
  // An earlier round may have used the event up.
  if (signals.includes('must') && setting.round === 1) return answered;
  if (!deadline) return [...answered, { ...course, isWaiting: true }];
  const late = { ...course, elapsedMs: deadlineMs };
  return [...answered, deadline.tolerated ? late : cancel(late, 'step-timed-out')];
}

/** Any number of the items may get their replies. The saga's events tell which course it was. */
function waitForReply({ each, deadline }: WaitForReply, course: Course, { input, beatMs }: Setting): Course[] {
  const { length: items } = itemsOf(each, input);
  return Array.from({ length: items + 1 }, (_, replies) => {
    const replied = { ...course, replies: course.replies + replies };
    if (replies === items) return replied;
    if (!deadline) return { ...replied, isWaiting: true };
    const late = { ...replied, elapsedMs: course.elapsedMs + deadline.beats * beatMs };
    return deadline.tolerated ? late : cancel(late, 'step-timed-out');
  });
}

/** A child that is cancelled has undone its own steps, and its parent's step is rejected. */
function runChild(step: Child, parent: Course, setting: Setting, elapsedMs: number): Course[] {
  const own = walk(step.steps, { ...START, elapsedMs }, setting);
  const interrupted = setting.operatorsCancel
    ? own.map((course) => cancel({ ...course, elapsedMs }, 'by-operator'))
    : [];
  return [...own, ...interrupted].map((child) => {
    const isCancelled = child.reasons.length > 0;
    const commands = child.commands.map((command) => ({ ...command, isVoid: isCancelled }));
    const joined = {
      ...parent,
      commands: [...parent.commands, ...commands],
      elapsedMs: Math.max(parent.elapsedMs, child.elapsedMs),
    };
    return isCancelled && !step.tolerated ? cancel(joined, 'rejected') : joined;
  });
}

function repeat(step: Repeat, from: Course, setting: Setting): Course[] {
  return walk(step.steps, from, setting).flatMap((course) => {
    if (isStopped(course) || holds(step.condition, course, setting)) return course;
    if (setting.round < step.atMost)
      return repeat(step, course, {
        ...setting,
        round: setting.round + 1,
        roundMs: course.elapsedMs,
        sentBefore: course.commands.length,
      });
    return step.tolerated ? course : cancel(course, `${step.name}-exhausted`);
  });
}
