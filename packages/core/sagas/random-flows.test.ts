// Builds random flows, answers their commands in any order, and compares what they send and undo with a simple model.
import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { outcomeOf, stepsAt } from './domain/state.ts';
import {
  apply,
  beginRun,
  deliver,
  pass,
  start,
  type SagaRun,
  type SentCommand,
} from '@tradewind/simulation/given/saga-run.ts';
import { contract, id, saga, z } from 'tradewind';

const job = z.object({ jobId: id, what: z.string() });
const works = contract('works', {
  commands: { Do: job, Undo: job },
  events: { Done: job, Waived: job, ItemDone: job, ItemWaived: job, Failed: job, Undone: job },
});
const empty = saga(works, 'job', { input: z.object({ jobId: id }), id: 'jobId' });
type Job = typeof empty;

/** A command as the model expects it. Those of one stage may run side by side. */
interface Expected {
  what: string;
  stage: number;
  step: string;
  atOnce: number;
  isUndone: boolean;
  answer: (typeof works.events)[keyof typeof works.events];
}

/** What the model has found so far. */
interface Course {
  commands: Expected[];
  stage: number;
  isCancelled: boolean;
}

/** A piece of a flow, both as a declaration and as the model's plain code for one round. */
interface Piece {
  declare(job: Job): Job;
  play(course: Course, round: number): void;
}

class Flows {
  readonly #random: ReturnType<typeof seededRandom>;
  #names = 0;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  below = (count: number) => Math.floor(this.#random.next() * count);

  sequence(depth: number, mayRepeat: boolean): Piece {
    const pieces = Array.from({ length: 1 + this.below(3) }, () => this.#piece(depth, mayRepeat));
    return {
      declare: (job) => pieces.reduce((before, piece) => piece.declare(before), job),
      play: (course, round) => pieces.forEach((piece) => course.isCancelled || piece.play(course, round)),
    };
  }

  /** Draws a value for each round. */
  #byRound<T>(draw: () => T): (round: number) => T {
    const values = [draw(), draw(), draw()];
    return (round) => values[round - 1]!;
  }

  #condition(percent: number) {
    const holds = this.#byRound(() => this.below(100) < percent);
    return { holds, when: (_: unknown, __: unknown, { round }: { round: number }) => holds(round) };
  }

  #piece(depth: number, mayRepeat: boolean): Piece {
    const [name, kind] = [`n${this.#names++}`, this.below(10)];
    if (kind < 2 && depth > 0) return this.#branch(name, depth - 1, mayRepeat);
    if (kind < 5 && depth > 0 && mayRepeat) return this.#repeat(name, depth - 1);
    if (kind !== 9) return this.#stage(name);
    const { holds, when } = this.#condition(20);
    return {
      declare: (job) => job.wait('1s', { name: `${name}-wait` }).cancelIf(name, when),
      play: (course, round) => void (course.isCancelled = holds(round)),
    };
  }

  #branch(name: string, depth: number, mayRepeat: boolean): Piece {
    const { holds, when } = this.#condition(50);
    const [yes, no] = [this.sequence(depth, mayRepeat), this.sequence(depth, mayRepeat)];
    return {
      declare: (job) => job.branch(name, { when, then: yes.declare as never, otherwise: no.declare as never }) as Job,
      play: (course, round) => (holds(round) ? yes : no).play(course, round),
    };
  }

  #repeat(name: string, depth: number): Piece {
    const { holds, when: until } = this.#condition(40);
    const [body, atMost, tolerated] = [this.sequence(depth, false), 1 + this.below(3), this.below(4) > 0];
    return {
      declare: (job) => job.repeat(name, body.declare as never, { until, atMost, tolerated }) as Job,
      play(course) {
        for (let round = 1; round <= atMost; round += 1) {
          body.play(course, round);
          if (course.isCancelled || holds(round)) return;
        }
        course.isCancelled = !tolerated;
      },
    };
  }

  #stage(name: string): Piece {
    const steps = Array.from({ length: 1 + this.below(2) }, (_, at) => this.#step(`${name}-s${at}`, at > 0));
    return {
      declare: (job) => steps.reduce((before, step) => step.declare(before), job),
      play(course, round) {
        course.stage += 1;
        for (const step of steps) step.play(course, round);
      },
    };
  }

  #step(name: string, alongside: boolean): Piece {
    const { holds, when } = this.#condition(75);
    const [isList, isUndone, hasWhen] = [this.below(2) > 0, this.below(5) > 0, this.below(2) > 0];
    const atOnce = isList ? 1 + this.below(3) : 1;
    const [done, tolerated] = isList ? [works.ItemDone, works.ItemWaived] : [works.Done, works.Waived];
    const answer = () => (this.below(25) === 0 ? works.Failed : this.below(5) === 0 ? tolerated : done);
    const answers = this.#byRound(() => Array.from({ length: isList ? this.below(5) : 1 }, answer));
    const each = (_: unknown, __: unknown, { round }: { round: number }) => [...answers(round).keys()];
    const data = (input: object, _: unknown, { round, item = 0 }: { round: number; item?: number }) => ({
      ...input,
      what: `${name} ${round} ${item}`,
    });
    const flow = { alongside, ...(hasWhen && { when }), ...(isList && { each, atOnce }) };
    return {
      declare(job) {
        const next = job.step(works.Do, {
          name,
          done,
          tolerated,
          rejected: works.Failed,
          data,
          mayStay: true,
          ...flow,
        } as never);
        const undo = { name: `undo-${name}`, done: works.Undone, rejected: works.Failed, data };
        return (isUndone ? next.undo(works.Undo, undo as never) : next) as Job;
      },
      play(course, round) {
        for (const [item, answer] of hasWhen && !holds(round) ? [] : answers(round).entries()) {
          const { stage } = course;
          course.commands.push({ what: `${name} ${round} ${item}`, stage, step: name, atOnce, isUndone, answer });
          course.isCancelled ||= answer === works.Failed;
        }
      },
    };
  }
}

const whatOf = ({ data }: SentCommand) => (data as { what: string }).what;
const sentOf = (run: SagaRun, type: string) => [...new Set(run.sent.filter((each) => each.type === type).map(whatOf))];

/** Answers a saga's commands in any order, also twice and late, and sometimes cancels it or rejects a compensation. */
function drive(begun: SagaRun, expected: Map<string, Expected>, below: Flows['below']) {
  /** The commands whose answers the saga got before it was cancelled. */
  const heard = new Set<string>();
  let [run, wasTold] = [begun, false];
  const answer = (sent: SentCommand) => {
    if (sent.type === 'Undo') return deliver(run, below(6) === 0 ? works.Failed : works.Undone, sent.data, sent);
    if (run.state.status === 'running') heard.add(whatOf(sent));
    return deliver(run, expected.get(whatOf(sent))!.answer, sent.data, sent);
  };
  while (run.state.status !== 'ended') {
    if (run.state.status === 'running') expectInOrder(sentOf(run, 'Do'), heard, expected);
    const awaited = run.sent.filter(({ instance }) => stepsAt(run.state).includes(instance));
    const among = below(4) === 0 ? run.sent : awaited;
    const cancels = below(40) === 0;
    wasTold ||= cancels;
    if (cancels) run = apply(run, { type: 'cancel', reason: 'requested' });
    else if (run.state.status === 'compensation-failed' && below(2) === 0) run = apply(run, { type: 'resume', by: '' });
    else run = awaited.length > 0 ? answer(among[below(among.length)]!) : pass(run, 1_000);
  }
  return { run, heard, wasTold };
}

/** Checks that the model has each command, that earlier stages are over, and that no list has too many in flight. */
function expectInOrder(sent: string[], heard: Set<string>, expected: Map<string, Expected>): void {
  const open = [...expected.values()].filter(({ what }) => !heard.has(what));
  const flying = sent.filter((what) => !heard.has(what));
  const ofStage = open.filter(({ stage }) => stage === open[0]?.stage);
  const due = ofStage.filter(
    (one, at) => ofStage.slice(0, at).filter(({ step }) => step === one.step).length < one.atOnce,
  );
  // Nothing is in flight during a wait.
  if (flying.length > 0) expect(flying.sort()).toEqual(due.map(({ what }) => what).sort());
}

test.each(Array.from({ length: 3 }, (_, at) => 1 + 50 * at))(
  '50 random flows from seed %i follow the model',
  (from) => {
    for (let seed = from; seed < from + 50; seed += 1) {
      const flows = new Flows(seed);
      const flow = flows.sequence(3, true);
      const course: Course = { commands: [], stage: 0, isCancelled: false };
      flow.play(course, 1);
      const expected = new Map(course.commands.map((each) => [each.what, each]));
      const begun = start(beginRun(flow.declare(empty).definition), { jobId: 'j' });
      const { run, heard, wasTold } = drive(begun, expected, flows.below);

      const outcome = outcomeOf(run.state);
      const [sent, undone] = [sentOf(run, 'Do'), sentOf(run, 'Undo')];
      const hadNoEffect = ({ what, answer }: Expected) => heard.has(what) && !answer.type.endsWith('Done');
      const toUndo = course.commands.filter((each) => sent.includes(each.what) && each.isUndone && !hadNoEffect(each));
      expect({ seed, outcome, undone, timer: run.timer }).toEqual({
        seed,
        outcome: course.isCancelled || (wasTold && outcome === 'cancelled') ? 'cancelled' : 'confirmed',
        undone: outcome === 'cancelled' ? toUndo.map(({ what }) => what).reverse() : [],
        timer: undefined,
      });
      if (outcome === 'confirmed') expect(sent.sort()).toEqual([...expected.keys()].sort());
    }
  },
);
