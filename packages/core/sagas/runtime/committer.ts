import type { Aggregates, VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, StoredResponse } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { BatchingQueue } from '../../commands/runtime/shared-commits/batching-queue.ts';
import { Draft, type Step } from '../../commands/runtime/shared-commits/draft.ts';
import { commitAlone } from '../../commands/runtime/shared-commits/shared-commits.ts';
import type { PartContext } from '../../parts/part.ts';
import { needsInbox } from '../domain/duplicates.ts';
import type { Origin } from '../domain/inputs.ts';
import { pendingSteps, type SagaState } from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import type { JournalEntry } from '../journal.ts';
import type { TimerData } from '../timer.ts';
import { admits } from './admits.ts';
import { guessState } from './cache-guess.ts';
import { joinChanges, type Cause, type Change, type SagaChanges } from './changes.ts';
import type { SagaCommands } from './commands.ts';

/** A process may keep a command in memory only if the saga would send it again within this time. */
const SOON_MS = 10_000;

export interface InputOptions {
  cause: Cause;
  origin?: Origin | undefined;
  /** Called with the saga as the store holds it now. It throws to refuse the input. */
  check?(saga: SagaState): void;
  /** Makes the response to store with the transition, from the version that the saga's stream gets. */
  respond?(written: { stream: string; version: number }): StoredResponse | undefined;
}

/** One input for a saga, with what is known of the request, message or timer that brought it. */
export interface Handling extends InputOptions {
  toInput(saga: SagaState): SagaInput | Promise<SagaInput>;
  /** The inbox row of a message from the log. It is written only if the saga's state cannot detect a duplicate. */
  inbox?: AppendEffects['inbox'];
  /** The causation id of a message from the log, which may be the id of one of the saga's commands. */
  answerTo?: string;
  timer?: TimerData;
  /** Set if the saga almost certainly does not exist yet. */
  begins?: boolean;
  /** Set if the caller has just read the saga from the store, so that the cache has it. */
  isJustRead?: boolean;
}

interface Decided {
  change: Change;
  inbox?: AppendEffects['inbox'];
}

/** Decides what to write, mostly without a promise. `fresh` is set after a conflict, when no cache may be used. */
type Decide = (before: VersionedState<SagaState>, fresh: boolean) => Decided | Promise<Decided>;

interface Parts {
  context: Pick<PartContext, 'runtime' | 'store' | 'sharedCommits'>;
  states: Aggregates<SagaState, JournalEntry>;
  commands: SagaCommands;
  changes: SagaChanges;
  streamOf(id: string): string;
}

/**
 * Takes a saga through one input: load, decide, commit. The events, commands and timer of the transition are one commit,
 * with its inbox row or response.
 */
export class Committer {
  /** Runs the inputs of a saga one after another, so that they do not conflict in the store. */
  readonly #queue = new BatchingQueue<Handling>();
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  handle(id: string, handling: Handling): Promise<void> {
    return this.#queue.run([id], () => this.#commit(id, handling));
  }

  /** Like `handle`, but the messages that wait for one saga share a commit. If that fails, each is handled alone. */
  async handleMessage(id: string, handling: Handling): Promise<void> {
    const together = async (all: Handling[]) => {
      await this.#commit(id, handling, all.map((each) => this.#deciderOf(id, each)).reduce(inOneCommit));
      return all.length;
    };
    await this.#queue.runBatched(id, handling, { alone: () => this.#commit(id, handling), together });
  }

  async #commit(id: string, handling: Handling, decide = this.#deciderOf(id, handling)): Promise<void> {
    const { context, states, streamOf } = this.#parts;
    const stream = streamOf(id);
    const attempt = async (fresh: boolean): Promise<void> => {
      const guess = fresh ? undefined : guessState(states, stream, handling);
      const before = await (guess ?? states.loadOne(stream, true));
      if (!admits(before, handling.check)) return;
      const { change, inbox } = await decide(before, fresh);
      const { write, timers, after } = change;
      const response = handling.respond?.({ stream, version: after.version });
      // Only an append would show that a guess was wrong, so an input that writes nothing is decided on the stored state.
      if (write.events.length === 0 && !(inbox ?? response ?? timers)) return guess && attempt(true);
      await this.#write(id, change, { inbox, response });
    };
    await retryOnConflict(context.runtime, attempt);
  }

  /**
   * Decides a start or an answer as a further step of a shared commit.
   * @returns undefined if it changes nothing in the state that is known here, or needs an inbox row
   */
  async prepare(id: string, draft: Draft, handling: Handling): Promise<Step | undefined> {
    const { states, streamOf } = this.#parts;
    const taking = draft.take<VersionedState<SagaState>>(this.#queue, id, { waits: !handling.begins });
    const turn = taking instanceof Promise ? await taking : taking;
    if (!turn) return undefined;
    const before =
      turn.latest ?? (await (guessState(states, streamOf(id), handling) ?? states.loadOne(streamOf(id), true)));
    const deciding = this.#deciderOf(id, handling)(before, false);
    const { change, inbox } = deciding instanceof Promise ? await deciding : deciding;
    if (inbox || change.write.events.length === 0) return undefined;
    turn.latest = change.after;
    return this.#toStep(change, {});
  }

  #write(id: string, change: Change, effects: AppendEffects): Promise<void> {
    const { sharedCommits } = this.#parts.context;
    const step = this.#toStep(change, effects);
    // A command that is sent again may have a receipt, which would make a shared commit fail.
    const isNew = change.tasks.length > 0 && change.write.events.length > 0;
    const isFirst = isNew && pendingSteps(change.after.state).every(({ attempt }) => attempt === 1);
    if (!sharedCommits || !isFirst) return commitAlone(step);
    const draft = new Draft();
    draft.hold(this.#queue, id, { latest: change.after });
    return sharedCommits.commit(step, draft);
  }

  #toStep({ write, ofSubject, tasks, timers, committed }: Change, effects: AppendEffects): Step {
    const { store } = this.#parts.context;
    const resendsSoon = (id: string) => {
      const awaited = timers?.set?.flatMap(({ data }) => (data as TimerData).awaited ?? []);
      const { step, forMs = Infinity } = awaited?.find(({ commandId }) => commandId === id) ?? {};
      const rule = step !== undefined && forMs <= SOON_MS && this.#parts.commands.stepOf(step);
      return rule && rule.kind === 'command' && rule.attempts > 1;
    };
    return { store, writes: [write, ...ofSubject], effects: { ...effects, timers, tasks }, committed, resendsSoon };
  }

  #deciderOf(id: string, handling: Handling): Decide {
    const { commands, changes } = this.#parts;
    const { cause, origin, timer, inbox, answerTo } = handling;
    return (before, fresh) =>
      andThen(handling.toInput(before.state), (input) => {
        const isOwnAnswer = 'step' in input && commands.isIdOf(answerTo, id, before.state, input.step);
        return andThen(changes.prepare(input, before, { id, cause, origin, timer, fresh }), (change) => ({
          change,
          inbox: inbox && needsInbox(input, before.state, isOwnAnswer) ? inbox : undefined,
        }));
      });
  }
}

/** Goes on at once with a value that is no promise. */
function andThen<Value, Next>(
  value: Value | Promise<Value>,
  next: (value: Value) => Next | Promise<Next>,
): Next | Promise<Next> {
  return value instanceof Promise ? value.then(next) : next(value);
}

/** Decides the next input on the state that the first one leaves. */
function inOneCommit(decideFirst: Decide, decideNext: Decide): Decide {
  return async (before, fresh) => {
    const first = await decideFirst(before, fresh);
    const next = await decideNext(first.change.after, fresh);
    if (first.inbox || next.inbox) throw new Error('a message with an inbox row needs a commit of its own');
    return { change: joinChanges(first.change, next.change) };
  };
}
