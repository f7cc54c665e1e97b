import type {
  Child,
  Condition,
  List,
  Part,
  Repeat,
  Saga,
  Send,
  Step,
  Wait,
  WaitFor,
  WaitForReply,
} from '../design/design.ts';
import { partsOf, targetsOf } from '../design/lookups.ts';
import type { Dice } from './dice.ts';
import { alwaysDoes, commandable, drawAccess, entriesOf, type Draft } from './draw-parts.ts';

type Within = 'saga' | 'branch' | 'child' | 'repeat';

export function drawSaga(draft: Draft): Saga {
  const { dice, design, place } = draft;
  const placed = place('order');
  const entries = dice.shuffle(entriesOf(design));
  const trigger = dice.oneOf('startOn', [...entries.slice(0, 1), ...partsOf(design, 'saga')], 0.8);
  const signals = entries.filter((entry) => entry !== trigger);
  const canceller = signals.length > 0 ? dice.maybe('cancelOn', () => signals.pop()!, 0.3) : undefined;
  return {
    kind: 'saga',
    ...placed,
    steps: new Flow(draft, placed.name, signals).draw(),
    startOn: trigger && {
      part: trigger.name,
      skips: dice.oneOf('skips', [1, 2]),
      from: dice.oneOf('from', ['now', 'beginning']),
    },
    cancelOn: canceller && { part: canceller.name, early: dice.flag('early', 0.3) },
    ownShape: dice.flag('own routes', 0.3),
    publishes: dice.flag('publishes'),
    access: drawAccess(dice),
  };
}

/** Draws the steps of one saga. It uses each other part at most once, so that an event tells which step it answers. */
class Flow {
  readonly #draft: Draft;
  readonly #dice: Dice;
  readonly #saga: string;
  readonly #signals: Part[];
  readonly #targets;
  /** The answers that a later condition may ask for. */
  #answers: Condition[] = [];
  #blocks = 0;
  #hasReply = false;

  constructor(draft: Draft, saga: string, signals: Part[]) {
    this.#draft = draft;
    this.#dice = draft.dice;
    this.#saga = saga;
    this.#signals = signals;
    this.#targets = draft.dice.shuffle(commandable(draft));
  }

  draw(): Step[] {
    const dice = this.#dice;
    const steps = this.#steps('saga', 4);
    const last = steps.findLastIndex((step) => !('alongside' in step));
    if (dice.flag('denyCancel')) steps.splice(last, 0, { kind: 'denyCancel' });
    const pivot = dice.flag('pivot') && this.#pivot();
    const afterwards = dice.flag('confirm') ? this.#afterwards() : [];
    return [...steps, ...(pivot ? [pivot] : []), ...afterwards];
  }

  #steps(within: Within, most: number): Step[] {
    const steps: Step[] = [];
    for (let left = this.#dice.between(1, most); left > 0; left -= 1) {
      const earlier = [...this.#answers];
      const step = this.#step(within);
      const isParallel = canRunAlongside(step, steps) && this.#dice.flag('alongside');
      const conditions = within === 'repeat' || isParallel ? [] : earlier;
      const when = 'condition' in step ? undefined : this.#dice.maybe('when', () => this.#condition(conditions), 0.3);
      steps.push({ ...step, ...(when && { when }), ...(isParallel && { alongside: true }) });
    }
    return steps;
  }

  #step(within: Within): Step {
    const dice = this.#dice;
    const block = within === 'saga' ? this.#block() : undefined;
    if (block) return block;
    const wait = within === 'child' ? undefined : this.#waitForOthers();
    if (wait) return wait;
    return this.#targets.length > 0 && dice.chance(0.85) ? this.#send() : this.#wait();
  }

  #waitForOthers(): Step | undefined {
    if (!this.#hasReply && this.#dice.flag('replies', 0.35)) return this.#waitForReply();
    return this.#signals.length > 0 && this.#dice.chance(0.4) ? this.#waitFor() : undefined;
  }

  #block(): Step | undefined {
    const dice = this.#dice;
    if (dice.flag('repeat', 0.25)) return this.#repeat();
    if (dice.flag('child', 0.2)) return this.#child();
    if (dice.flag('cancelIf', 0.1))
      return { kind: 'cancelIf', name: this.#name('unwanted'), condition: this.#condition(this.#answers) };
    if (!dice.flag('branch', 0.2)) return undefined;
    return {
      kind: 'branch',
      name: this.#name('fork'),
      condition: this.#condition(this.#answers),
      steps: this.#steps('branch', 2),
      otherwise: dice.maybe('otherwise', () => this.#steps('branch', 1), 0.8),
    };
  }

  #send(): Send {
    const dice = this.#dice;
    const target = this.#targets.pop()!;
    const each = this.#list();
    const tolerated = target.denies?.by === 'event' ? dice.flag('tolerated') : undefined;
    if (!each) this.#answers.push({ answer: tolerated ? 'Denied' : 'Did', of: target.name });
    return {
      kind: 'send',
      to: target.name,
      effect: dice.flag('mayStay') ? 'mayStay' : 'undo',
      hasData: dice.flag('data', 0.8),
      timeoutMs: dice.oneOf('timeout', [300, 2_000, 20_000], 0.3),
      attempts: dice.oneOf('attempts', [1, 2, 6], 0.3),
      tolerated,
      each,
      isKeyed: each ? undefined : this.#reserve(target),
    };
  }

  /** Keeps a target for this step alone, if it has no other user yet and always has an answer. */
  #reserve(target: Part): true | undefined {
    const { design, reserved } = this.#draft;
    const isUsed = partsOf(design, 'saga').some((saga) => targetsOf(saga).includes(target.name));
    if (isUsed || target.kind !== 'worker' || target.denies?.by === 'silence' || !this.#dice.flag('key', 0.3))
      return undefined;
    reserved.add(target.name);
    return true;
  }

  #pivot(): Send | undefined {
    const target = this.#targets.pop();
    return target && { kind: 'send', to: target.name, effect: 'pivot', hasData: this.#dice.flag('data') };
  }

  #afterwards(): Step[] {
    const target = this.#targets.find(alwaysDoes);
    return [
      { kind: 'confirm' },
      ...(!target || this.#dice.chance(0.3) ? [this.#wait()] : []),
      ...(target ? [{ kind: 'send', to: target.name, effect: 'final', each: this.#list() } as const] : []),
    ];
  }

  #waitFor(): WaitFor {
    const dice = this.#dice;
    const entries = this.#signals.splice(0, dice.flag('several events') ? 2 : 1).map(({ name }) => name);
    // Which of several events has ended the wait depends on the order in which they are read.
    if (entries.length === 1) this.#answers.push({ answer: 'Did', of: entries[0]! });
    return {
      kind: 'waitFor',
      entries,
      deadline: this.#deadline(),
      early: dice.flag('early', 0.3),
      ignores: dice.oneOf('match', [1, 2, 3]),
    };
  }

  #waitForReply(): WaitForReply {
    const dice = this.#dice;
    this.#hasReply = true;
    return {
      kind: 'waitForReply',
      deadline: this.#deadline(),
      namesUser: dice.flag('from', 0.8),
      announces: dice.flag('asked', 0.8),
      each: this.#list(),
    };
  }

  #deadline(): WaitFor['deadline'] {
    const dice = this.#dice;
    if (!dice.chance(0.7)) return undefined;
    return {
      beats: dice.pick([0, 1, 1, 2]),
      isComputed: dice.flag('until'),
      tolerated: dice.flag('tolerated deadline', 0.6),
    };
  }

  #wait(): Wait {
    const computes = this.#dice.oneOf('computed waits', ['duration', 'date'], 0.8);
    return { kind: 'wait', name: this.#name('pause'), beats: this.#dice.pick([0, 0, 1, 2]), computes };
  }

  #child(): Child {
    const outer = this.#answers;
    this.#answers = [];
    const steps = this.#steps('child', 2);
    this.#answers = outer;
    const dice = this.#dice;
    const options = { hasData: dice.flag('data'), tolerated: dice.flag('tolerated'), each: this.#list() };
    return { kind: 'child', name: this.#name(`${this.#saga}child`), steps, ...options };
  }

  /** Draws rounds that go on until their wait has its event, or else until one of their steps is done. */
  #repeat(): Repeat {
    const outer = [...this.#answers];
    const steps = this.#steps('repeat', 3).map((step) =>
      step.kind === 'send' ? { ...step, isKeyed: undefined } : step,
    );
    const waited = steps.flatMap((step) => (step.kind === 'waitFor' && step.entries.length === 1 ? step.entries : []));
    const sent = steps.flatMap((step) => (step.kind === 'send' && !step.each ? step.to : []));
    const [awaited] = [...waited, ...sent];
    this.#answers = outer;
    return {
      kind: 'repeat',
      name: this.#name('rounds'),
      steps,
      condition: awaited ? { answer: 'Did', of: awaited } : this.#condition([]),
      atMost: this.#dice.between(2, 3),
      tolerated: this.#dice.flag('tolerated'),
    };
  }

  #list(): List | undefined {
    const dice = this.#dice;
    return dice.maybe('each', () => ({ by: dice.flag('by', 0.8), atOnce: dice.oneOf('list.atOnce', [2], 0.8) }), 0.3);
  }

  #condition(answers: Condition[]): Condition {
    const dice = this.#dice;
    return answers.length > 0 && dice.chance(0.6) ? dice.pick(answers) : { amountOver: dice.between(1, 3) };
  }

  #name(noun: string): string {
    this.#blocks += 1;
    return `${noun}${this.#blocks}`;
  }
}

/** Blocks run alone, and no wait runs alongside a list. */
function canRunAlongside(step: Step, earlier: Step[]): boolean {
  const group = [...earlier.slice(earlier.findLastIndex((each) => !('alongside' in each))), step];
  const hasList = group.some((each) => 'each' in each && each.each);
  const kinds = hasList ? ['send', 'child'] : ['send', 'child', 'waitFor', 'wait'];
  return group.length > 1 && group.every(({ kind }) => kind === 'waitForReply' || kinds.includes(kind));
}
