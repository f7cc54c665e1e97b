import type { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { PlannedAppend } from '@tradewind/event-store/joint-append.ts';
import type { AppendEffects, LevelChange, OutgoingTask, StreamWrite } from '@tradewind/event-store/port.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import type { TakenAttribute } from '../../engine-events.ts';

/** What one saga, aggregate or worker would commit by itself. */
export interface Step extends PlannedAppend {
  /** Caches and counts the step, after its commit. */
  committed?(): void;
  /** Called instead if the step was not committed, or if that is unknown. */
  abandoned?(): void;
  /** For a saga's step: whether its timer sends this command again within seconds, if no answer comes. */
  resendsSoon?(commandId: string): boolean;
}

/** A draft's exclusive use of one saga or aggregate in this process. `latest` is its state after the draft's steps. */
export interface Turn<State> {
  latest?: State;
}

/** The append of one store, while its steps are being joined. */
interface JoinedAppend extends PlannedAppend {
  effects: AppendEffects & { tasks: OutgoingTask[]; levels: LevelChange[] };
}

/** The steps that are to share a commit, while they are being decided. It does no I/O. */
export class Draft {
  readonly steps: Step[] = [];
  /** The queues that get a command which no step has prepared for. */
  readonly queued = new Set<string>();
  /** The commands that go to no queue, since this process calls their workers. */
  readonly handedOver = new Set<OutgoingTask>();
  /** The commands that a step has answered, and the answers that a saga has taken. */
  readonly #handled = new Set<OutgoingTask | NewEvent>();
  readonly #turns: { queue: KeyedQueue; key: string; turn: Turn<unknown> }[] = [];
  readonly #releases: (() => void)[] = [];
  #isClosed = false;

  /** Registers a turn that the caller has taken already. The caller keeps that turn until the commit. */
  hold<State>(queue: KeyedQueue, key: string, turn: Turn<State>): Turn<State> {
    this.#turns.push({ queue, key, turn });
    return turn;
  }

  /**
   * Takes the turn of a key until the draft is released. A draft waits only for its first turn, so two drafts cannot deadlock.
   * @returns undefined if other work has the turn, or the draft is stopped; a promise only if it waits
   */
  take<State>(
    queue: KeyedQueue,
    key: string,
    { waits = false } = {},
  ): Turn<State> | undefined | Promise<Turn<State> | undefined> {
    if (this.#isClosed) return undefined;
    const held = this.#turns.findLast((each) => each.queue === queue && each.key === key);
    if (held) return held.turn as Turn<State>;
    if (queue.isBusy(key) && !this.#mayWait(waits)) return undefined;
    const { ahead, end } = queue.acquire(key);
    const begin = () => {
      if (this.#isClosed) return void end();
      this.#releases.push(end);
      return this.hold<State>(queue, key, {});
    };
    return ahead ? ahead.then(begin) : begin();
  }

  /**
   * @param handled the command or answer that the step has consumed
   * @returns false if the step cannot be part of the commit
   */
  add(step: Step, handled?: OutgoingTask | NewEvent): boolean {
    if (this.#isClosed || !step.writes.every((write) => this.#follows(step.store, write))) return false;
    if (this.#repeatsLevel(step)) return false;
    this.steps.push(step);
    if (handled) this.#handled.add(handled);
    return true;
  }

  /** Accepts no further step, and gives out no further turn. */
  stop(): void {
    this.#isClosed = true;
  }

  /** Returns one append for each store, without the commands that are answered already. */
  toAppends(): PlannedAppend[] {
    const appends: JoinedAppend[] = [];
    for (const { store, writes, effects } of this.steps) {
      let append = appends.find((each) => each.store === store);
      if (append) append.effects.timers = joinTimers(append.effects.timers, effects.timers);
      else {
        // Only the draft's first step can have an inbox row or a response.
        append = { store, writes: [], effects: { ...effects, tasks: [], levels: [] } };
        appends.push(append);
      }
      for (const write of writes) this.#joinWrite(append, write);
      this.#joinEffects(append, effects);
    }
    return appends;
  }

  release(): void {
    this.stop();
    for (const release of this.#releases.splice(0)) release();
  }

  #mayWait(isWilling: boolean): boolean {
    return isWilling && this.#turns.length === 0;
  }

  #joinWrite({ writes }: JoinedAppend, write: StreamWrite): void {
    const events = write.events.map((event) => this.#marked(event));
    const first = writes.find(({ stream }) => stream === write.stream);
    if (first) first.events = first.events.concat(events);
    else writes.push({ ...write, events });
  }

  #joinEffects({ effects }: JoinedAppend, { tasks = [], levels = [] }: AppendEffects): void {
    for (const task of tasks)
      if (!this.#handled.has(task))
        effects.tasks.push(this.handedOver.has(task) ? { ...task, isHandedOver: true } : task);
    for (const level of levels) effects.levels.push(level);
  }

  #marked(event: NewEvent): NewEvent & TakenAttribute {
    return this.#handled.has(event) ? { ...event, taken: true } : event;
  }

  /** Whether a step changes a level that the draft changes already, as when two steps claim one unique value. */
  #repeatsLevel({ store, effects: { levels } }: Step): boolean {
    if (!levels || this.steps.length === 0) return false;
    const isChanged = ({ name }: { name: string }) => levels.some((level) => level.name === name);
    return this.steps.some((step) => step.store === store && step.effects.levels?.some(isChanged));
  }

  /** Whether a write was decided on the version that the draft leaves its stream in. */
  #follows(store: Step['store'], { stream, expected }: StreamWrite): boolean {
    const isSame = (write: StreamWrite) => write.stream === stream;
    const last = this.steps
      .findLast((step) => step.store === store && step.writes.some(isSame))
      ?.writes.findLast(isSame);
    return !last || expected === (last.expected === 'any' ? 'any' : last.expected + last.events.length);
  }
}

/** Joins the changes that two steps make to timers. The later change of a timer counts. */
export function joinTimers(first: AppendEffects['timers'], next: AppendEffects['timers']): AppendEffects['timers'] {
  if (!first || !next) return next ?? first;
  const { set = [], clear = [] } = next;
  const changed = new Set(clear);
  for (const { id } of set) changed.add(id);
  return {
    set: [...(first.set ?? []).filter(({ id }) => !changed.has(id)), ...set],
    clear: [...(first.clear ?? []).filter((id) => !changed.has(id)), ...clear],
  };
}
