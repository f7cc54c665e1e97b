import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fold } from '@tradewind/messages/decider.ts';
import { needsInbox } from './duplicates.ts';
import { engine, type Plan, type EngineEvent } from './events.ts';
import { absent, evolve, pendingSteps, underway, type PendingStep, type SagaState } from './state.ts';
import { transition, type SagaInput, type StepRule, type Transition } from './transition.ts';

const command = (step: string): StepRule => ({ kind: 'command', attempts: 3, reason: `no-${step}` });
const undo = Object.fromEntries(['flight', 'room', 'car', 'pay'].map((step) => [step, `undo-${step}`]));
const rules: Record<string, StepRule> = {
  flight: command('flight'),
  room: command('room'),
  car: command('car'),
  check: command('check'),
  pay: command('pay'),
  ticket: command('ticket'),
  mail: command('mail'),
  signed: { kind: 'event', timeoutMs: 1_000 },
  arrived: { kind: 'event' },
  night: { kind: 'time', timeoutMs: 1_000 },
};
const ruleOf = (step: string) => rules[step] ?? command(step);
const trip: Plan = { steps: [['flight'], ['room', 'car'], ['check'], ['pay']], afterwards: [['ticket', 'mail']], undo };

const input = { type: 'tradewind.engine.saga-input.v1', data: {} };
const start = (plan = trip): SagaInput => ({ type: 'start', input, plan });
const done = (...steps: string[]): SagaInput[] => steps.map((step) => ({ type: 'done', step }));
const rejected = (step: string, resumed?: number): SagaInput => ({ type: 'rejected', step, detail: 'no', resumed });
const expire = (steps: PendingStep[]): SagaInput => ({
  type: 'timeout',
  awaited: steps.map((each) => ({ ...each, expired: true })),
});
const cancel: SagaInput = { type: 'cancel', reason: 'requested' };
const resume: SagaInput = { type: 'resume', by: 'ann' };
const secured = [start(), ...done('flight', 'room', 'car', 'check')];

type Cue = SagaInput | 'timeout';

function play(cues: Cue[], cancelledFor?: string): Transition[] {
  let state = absent;
  return cues.map((cue) => {
    const made = transition(cue === 'timeout' ? expire(pendingSteps(state)) : cue, state, { ruleOf, cancelledFor });
    state = made.after;
    return made;
  });
}
const last = (cues: Cue[], cancelledFor?: string) => play(cues, cancelledFor).at(-1)!;
const asked = ({ asked: steps }: Transition) => steps.map(({ step }) => step).join(' ');
const timeouts = (count: number) => Array<Cue>(count).fill('timeout');

test('stages run in sequence and their steps side by side; the saga is confirmed, completes, and ends', () => {
  const moves = play([...secured, ...done('pay', 'mail', 'ticket')]);
  expect(moves.map(asked)).toEqual(['flight', 'room car', '', 'check', 'pay', 'ticket mail', '', '']);
  expect(moves.map(({ timer }) => timer ?? '-').join(' ')).toBe('await await - await await await - clear');
  expect(moves.flatMap(({ conclusion }, at) => (conclusion ? [[at, conclusion]] : []))).toEqual([
    [5, { outcome: 'confirmed' }],
  ]);
  expect(moves.at(-1)?.events).toEqual([
    engine.SagaStepDone({ step: 'ticket' }),
    engine.SagaEnded({ outcome: 'confirmed' }),
  ]);
});

test.each<[string, Cue[], string, string[]]>([
  ['the first step is rejected', [start(), rejected('flight')], 'no-flight', []],
  [
    'a step beside an unanswered one is rejected',
    [start(), ...done('flight'), rejected('room')],
    'no-room',
    ['car', 'flight'],
  ],
  ['the last step is rejected', [...secured, rejected('pay')], 'no-pay', ['car', 'room', 'flight']],
  ['a step is never answered', [...secured, ...timeouts(3)], 'step-timed-out', ['pay', 'car', 'room', 'flight']],
  ['it is cancelled from outside', [start(), cancel], 'requested', ['flight']],
])('when %s, what was or may be done is undone in reverse', (_, cues, reason, undone) => {
  const steps = undone.map((step) => `undo-${step}`);
  const moves = play([...cues, ...done(...steps)]).slice(cues.length - 1);
  expect(moves[0]?.conclusion).toMatchObject({ outcome: 'cancelled', reason });
  expect(moves.map(asked)).toEqual([...steps, '']);
  expect(moves.at(-1)).toMatchObject({ after: { status: 'ended', outcome: 'cancelled' }, timer: 'clear' });
});

test('a saga whose subject was cancelled meanwhile is not confirmed, and undoes its last step too', () => {
  const turn = last([...secured, ...done('pay')], 'by-guest');
  const steps = ['undo-pay', 'undo-car', 'undo-room', 'undo-flight'];
  expect(turn.events).toEqual([engine.SagaCompensating({ reason: 'by-guest', steps })]);
  expect(last([...secured, rejected('pay')], 'by-guest').conclusion).toMatchObject({ reason: 'by-guest' });
});

test('what comes after the saga was cancelled, or confirmed, changes nothing', () => {
  for (const late of [...done('pay', 'room', 'undo-flight'), rejected('pay'), start(), cancel, resume])
    expect(last([...secured, cancel, late])).toMatchObject({ events: [], asked: [] });
  expect(last([...secured, ...done('pay'), cancel]).events).toEqual([]);
});

test('a timer older than the last resend counts for nothing, and leaves its successor alone', () => {
  const [first, second] = play([start(), 'timeout']);
  expect(second?.asked).toEqual([{ step: 'flight', attempt: 2, resumed: 0 }]);
  const outdated = transition(expire(first!.asked), second!.after, { ruleOf });
  expect([outdated.events, outdated.timer]).toEqual([[], undefined]);
});

test('of steps side by side only the expired one is sent again; the timer is set again for the other', () => {
  const { after } = last([start(), ...done('flight')]);
  const timeout = (...expired: string[]): SagaInput => ({
    type: 'timeout',
    awaited: pendingSteps(after).map((each) => ({ ...each, expired: expired.includes(each.step) })),
  });
  expect(asked(transition(timeout('car'), after, { ruleOf }))).toBe('car');
  expect(transition(timeout(), after, { ruleOf })).toMatchObject({ events: [], timer: 'await' });
});

test('steps after the confirmation and compensations are asked for without end, the unanswered ones only', () => {
  expect(last([...secured, ...done('pay', 'mail'), ...timeouts(5)]).asked).toEqual([
    { step: 'ticket', attempt: 6, resumed: 0 },
  ]);
  expect(last([...secured, cancel, ...timeouts(5)]).asked).toEqual([{ step: 'undo-pay', attempt: 6, resumed: 0 }]);
});

test('a rejected compensation waits for an operator; each resumption counts, and ignores earlier rejections', () => {
  const failed: Cue[] = [...secured, cancel, rejected('undo-pay')];
  expect(last(failed)).toMatchObject({ after: { status: 'compensation-failed', step: 'undo-pay' }, timer: 'remind' });
  expect(last([...failed, 'timeout'])).toMatchObject({ events: [], timer: 'remind' });
  expect(last([...failed, resume, rejected('undo-pay', 0)]).events).toEqual([]);
  expect(last([...failed, resume, rejected('undo-pay', 1), resume]).asked).toEqual([
    { step: 'undo-pay', attempt: 1, resumed: 2 },
  ]);
  expect(asked(last([...failed, ...done('undo-pay')]))).toBe('undo-car');
});

test('a step that is rejected after the confirmation waits for an operator, and its sibling keeps its id', () => {
  const failed: Cue[] = [...secured, ...done('pay'), rejected('mail')];
  expect(last([...failed, resume]).asked.map(({ step, resumed }) => `${step} ${resumed}`)).toEqual([
    'ticket 0',
    'mail 1',
  ]);
  expect(last([...failed, ...done('ticket')]).after.status).toBe('compensation-failed');
  expect(last([...failed, ...done('ticket'), resume, ...done('mail')]).after).toMatchObject({ outcome: 'confirmed' });
});

test('an awaited event counts if it comes early; its timeout cancels; a wait ends by itself', () => {
  const waiting = start({ steps: [['flight'], ['signed'], ['night'], ['arrived']], afterwards: [], undo });
  expect(asked(last([waiting, ...done('signed', 'flight')]))).toBe('night');
  expect(last([waiting, ...done('signed', 'signed')]).events).toEqual([]);
  expect(last([waiting, ...done('flight'), 'timeout']).conclusion).toMatchObject({ reason: 'step-timed-out' });
  const endless: Cue[] = [waiting, ...done('flight', 'signed'), 'timeout', 'timeout'];
  expect(last(endless)).toMatchObject({ events: [], timer: 'await', after: { pending: [{ step: 'arrived' }] } });
  expect(last([...endless, ...done('arrived')]).after).toMatchObject({ outcome: 'confirmed' });
});

const forward = Object.keys(rules);
const anyStep = fc.constantFrom(...forward, ...forward.map((step) => `undo-${step}`));
const anyPlan: fc.Arbitrary<Plan> = fc
  .tuple(fc.shuffledSubarray(forward, { minLength: 1 }), fc.iterator(fc.boolean()), fc.nat(3))
  .map(([steps, joins, late]) => {
    const stages: string[][] = [];
    for (const step of steps)
      if (joins.next().value && stages.length > 0) stages.at(-1)!.push(step);
      else stages.push([step]);
    const cut = Math.max(1, stages.length - late);
    return { steps: stages.slice(0, cut), afterwards: stages.slice(cut), undo };
  });
/** Generates a random input for the saga. A number in it picks one of the pending steps. */
const anyCue = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.tuple(fc.constantFrom('done', 'done', 'done', 'rejected'), fc.oneof(fc.nat(3), fc.nat(3), anyStep)),
  },
  fc.constantFrom<Cue>('timeout', 'timeout', cancel, resume, start()),
);

function toInput(cue: Cue | readonly [string, number | string], state: SagaState, timer: PendingStep[]): SagaInput {
  if (cue === 'timeout') return expire(timer);
  if ('type' in cue) return cue;
  const pending = pendingSteps(state);
  const step = typeof cue[1] === 'string' ? cue[1] : (pending[cue[1] % pending.length]?.step ?? 'mail');
  return cue[0] === 'done' ? { type: 'done', step } : rejected(step);
}

test('whatever comes in whatever order, a saga concludes once, undoes all that may be done, keeps a timer, and can end', async () => {
  const reached = new Set<string>();
  const property = fc.property(anyPlan, fc.array(anyCue, { maxLength: 25 }), (plan, cues) => {
    let state = absent;
    let timer: PendingStep[] = [];
    const moves: Transition[] = [];
    const refused = new Set<string>();
    const take = (input: SagaInput) => {
      const made = transition(input, state, { ruleOf });
      if (input.type === 'rejected' && made.conclusion) refused.add(input.step);
      moves.push(made);
      reached.add((state = made.after).status);
      if (made.timer) timer = pendingSteps(state);
      expect(timer).toEqual(expect.arrayContaining(pendingSteps(state)));
    };
    take(start(plan));
    for (const cue of cues) take(toInput(cue, state, timer));
    while (underway(state)) take(pendingSteps(state).length > 0 ? toInput(['done', 0], state, timer) : resume);

    const events = moves.flatMap((each) => each.events);
    const finished = events.flatMap((event) => (event.type === 'SagaStepDone' ? [event.data.step] : []));
    const sent = [...new Set(moves.flatMap((each) => each.asked.map(({ step }) => step)))];
    const [conclusion, ...more] = moves.flatMap((each) => each.conclusion ?? []);
    expect(more).toEqual([]);
    expect(state).toMatchObject({ status: 'ended', outcome: conclusion?.outcome });
    expect(fold({ evolve, initial: absent }, events)).toEqual(state);
    if (conclusion?.outcome === 'confirmed')
      return void expect(finished.sort()).toEqual([...plan.steps, ...plan.afterwards].flat().sort());
    const toUndo = sent.filter((step) => !refused.has(step) && step in undo);
    expect(finished.filter((step) => step.startsWith('undo-'))).toEqual(toUndo.reverse().map((step) => `undo-${step}`));
    expect(sent.filter((step) => plan.afterwards.flat().includes(step))).toEqual([]);
  });
  await fc.assert(property, { numRuns: 400, seed: 31 });
  expect([...reached].sort()).toEqual(['compensating', 'compensation-failed', 'completing', 'ended', 'running']);
});

/** A message of the log. `answers` is the command that caused it, if the saga sent that. */
interface Message {
  input: SagaInput;
  answers?: PendingStep;
}

/** A saga that gets messages, with inbox rows only where it needs them. */
class Recipient {
  state = absent;
  readonly sent: PendingStep[] = [];
  readonly #inbox = new Set<Message>();

  take(input: SagaInput): EngineEvent[] {
    const made = transition(input, this.state, { ruleOf });
    this.state = made.after;
    this.sent.push(...made.asked.filter(({ step }) => ruleOf(step).kind === 'command'));
    return made.events;
  }

  deliver(message: Message): { events: EngineEvent[]; hasRow: boolean } {
    const { input, answers } = message;
    const resumed = underway(this.state)?.pending.find(({ step }) => step === answers?.step)?.resumed ?? 0;
    const hasRow = needsInbox(input, this.state, answers?.resumed === resumed);
    if (hasRow && this.#inbox.has(message)) return { events: [], hasRow };
    if (hasRow) this.#inbox.add(message);
    return { events: this.take(input), hasRow };
  }
}

const anyHappening = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({ answer: fc.constantFrom('done', 'done', 'rejected', 'keyed'), back: fc.nat(2) }),
  },
  { weight: 2, arbitrary: fc.record({ foreign: fc.constantFrom('done', 'done', 'rejected'), step: anyStep }) },
  { weight: 3, arbitrary: fc.constantFrom<Cue>('timeout', resume, resume, cancel) },
);

test('a message that is delivered again changes nothing, whenever it comes, though most leave no inbox row', async () => {
  const seen = new Set<string>();
  const happenings = fc.array(anyHappening, { maxLength: 40, size: 'max' });
  const property = fc.property(anyPlan, happenings, fc.nat(2), (plan, cues, startsAt) => {
    const saga = new Recipient();
    const delivered: Message[] = [];
    const deliver = (message: Message) => {
      const { status } = saga.state;
      const { events, hasRow } = saga.deliver(message);
      delivered.push(message);
      if (message.answers)
        seen.add(`${message.input.type} ${status} ${events.length > 0 ? 'in time' : 'late'} ${hasRow}`);
    };
    for (const [at, cue] of cues.entries()) {
      if (at === startsAt) deliver({ input: start(plan) });
      if (cue === 'timeout' || cue === resume) saga.take(toInput(cue, saga.state, pendingSteps(saga.state)));
      else if ('type' in cue) deliver({ input: cue });
      else if ('foreign' in cue) deliver({ input: toInput([cue.foreign, cue.step], saga.state, []) });
      else for (const answers of saga.sent.slice(-1 - cue.back).slice(0, 1)) deliver(answerTo(answers, cue.answer));
      expect(delivered.flatMap((message) => saga.deliver(message).events)).toEqual([]);
    }
  });
  await fc.assert(property, { numRuns: 400, seed: 35 });
  const unstored = ['running', 'completing', 'compensating'].flatMap((status) =>
    [`done ${status} in time`, `done ${status} late`, `rejected ${status} late`].map((each) => `${each} false`),
  );
  const halting = ['rejected compensating in time true', 'rejected compensation-failed late true'];
  expect([...seen]).toEqual(expect.arrayContaining([...unstored, ...halting, 'rejected running in time false']));
});

/**
 * Builds the answer to a pending step. A rejection that is found by its key does not say which resumption it answers.
 */
function answerTo(answers: PendingStep, kind: string): Message {
  const { step, resumed } = answers;
  const input =
    kind === 'done' ? ({ type: kind, step } as const) : rejected(step, kind === 'keyed' ? undefined : resumed);
  return { input, answers };
}

const anyEvent: fc.Arbitrary<EngineEvent> = fc.oneof(
  anyPlan.map((plan) => engine.SagaStarted({ input, plan })),
  anyStep.map((step) => engine.SagaStepDone({ step })),
  anyStep.map((step) => engine.SagaStepResent({ step, attempt: 2 })),
  fc.array(anyStep, { maxLength: 3 }).map((steps) => engine.SagaCompensating({ reason: 'x', steps })),
  anyStep.map((step) => engine.SagaCompensationFailed({ step, detail: 'x' })),
  anyStep.map((step) => engine.SagaResumed({ step, by: 'ann' })),
  fc.constant(engine.SagaEnded({ outcome: 'cancelled' })),
);

test('no history, however wrong, makes a transition throw', async () => {
  const property = fc.property(fc.array(anyEvent, { maxLength: 12 }), anyCue, (history, cue) => {
    const state = fold({ evolve, initial: absent }, history);
    expect(() => transition(toInput(cue, state, pendingSteps(state)), state, { ruleOf })).not.toThrow();
  });
  await fc.assert(property, { numRuns: 400, seed: 31 });
});
