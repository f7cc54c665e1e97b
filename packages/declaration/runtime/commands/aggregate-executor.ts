import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { types } from 'node:util';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';
import type { PartContext } from '../../part.ts';
import type { Draft } from '../shared-commits/draft.ts';
import { freeze, isolate } from '../state/isolation.ts';
import { decodeState, encodeState } from '../state/snapshot.ts';
import { describeUnstorable } from '../state/warnings.ts';
import { storedNameOf } from '../../stored-names.ts';
import { ValueTaken, type Unique } from '../../unique/rule.ts';
import type { UniqueValues } from '../../unique/unique-values.ts';
import type { Execution, ExecutionContext, Executor } from './executor.ts';
import { asStored, checkEvents, EventWriter, type Decided } from '../../commands/own-events.ts';
import { readStreamId } from '../../commands/stream-id.ts';

/** The definition of an aggregate, without the types of its messages and its state. */
export interface AggregateRules {
  name: string;
  /** The name in the aggregate's streams and snapshots. Default: `name`. */
  storedAs?: string;
  id: string;
  initial: unknown;
  decide: Record<string, (command: unknown, state: unknown, world: { now: number }) => Decided<Named>>;
  evolve: Record<string, (state: unknown, event: unknown) => unknown>;
  snapshots?: string;
  unique?: Unique<unknown>;
}

/** A decision of an aggregate, with the state that it was made on. */
export interface AggregateExecution extends Execution {
  before?: VersionedState<unknown>;
  after?: VersionedState<unknown>;
  events: Named[];
}

/** Loads aggregates and decides their commands. The user's code cannot change a cached state: see isolation.ts. */
export class AggregateExecutor implements Executor {
  readonly actsOutside = false;
  readonly #rules: AggregateRules;
  readonly #context: PartContext;
  readonly #states: Aggregates<unknown, Named>;
  readonly #queue = new KeyedQueue();
  readonly #unique: UniqueValues | undefined;
  #hasWarned = false;

  constructor(rules: AggregateRules, context: PartContext, unique?: UniqueValues) {
    this.#unique = unique;
    this.#rules = rules;
    this.#context = context;
    const decoder = new Decoder(Object.values(context.contract.events));
    this.#states = new Aggregates({
      store: context.store,
      ...context.runtime,
      decider: foldOf(rules),
      decode: (envelope) => decoder.decode(envelope),
      // Snapshots under `NAME:SNAPSHOTS` are plain JSON, which may have lost parts of a state. They are not read.
      snapshotSchema: `exact:${storedNameOf(rules)}:${rules.snapshots ?? ''}`,
      snapshotCodec: { write: (state) => this.#toSnapshot(state), read: (json) => decodeState(json) },
      isCacheable: (state) => freeze(state) !== 'opaque' || this.#warnOf(state),
      ...(rules.snapshots === undefined && { snapshotEvery: Infinity }),
    });
  }

  /** Reads the state of an aggregate as the store holds it now, for the current tenant; version 0 if it has no events. */
  load(id: string): Promise<VersionedState<unknown>> {
    const scoped = scopedText(currentTenant(), String(id));
    return this.#states.loadOne(this.#streamOf(scoped), true);
  }

  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T> {
    return this.#queue.run([this.#turnOf(command, lineage)], work);
  }

  execute(command: Named, { lineage, fresh }: ExecutionContext): Promise<AggregateExecution> {
    return this.#decide(command, lineage, (stream) => this.#states.loadOne(stream, fresh));
  }

  async executeIn(draft: Draft, command: Named, lineage: Lineage): Promise<Execution | undefined> {
    const turn = await draft.take<VersionedState<unknown>>(this.#queue, this.#turnOf(command, lineage));
    if (!turn) return undefined;
    const execution = await this.#decide(
      command,
      lineage,
      async (stream) => turn.latest ?? this.#states.loadOne(stream),
    );
    // An earlier step of the draft may free the value, so the command is decided again after that commit.
    if (execution.refusal instanceof ValueTaken) return undefined;
    turn.latest = execution.after ?? turn.latest;
    return execution;
  }

  #turnOf({ data }: Named, { tenant }: Lineage): string {
    return scopedText(tenant, String((data as Record<string, unknown>)[this.#rules.id]));
  }

  async #decide(
    { type, data }: Named,
    lineage: Lineage,
    load: (stream: string) => Promise<VersionedState<unknown>>,
  ): Promise<AggregateExecution> {
    const { contract, runtime } = this.#context;
    let before: VersionedState<unknown> | undefined;
    try {
      const id = readStreamId(data, this.#rules.id, lineage.tenant);
      const loaded = (before = await load(this.#streamOf(id)));
      const events = checkEvents(
        contract,
        this.#rules.decide[type]?.(data, isolate(loaded.state), { now: runtime.clock.now() }),
      );
      const copies = events.map((event) => ({ ...event, data: asStored(event.type, event.data) }));
      const after = checkFoldable(() => this.#states.evolve(loaded, copies));
      const encoded = new EventWriter(this.#context, id, lineage).events(events);
      const write = { stream: loaded.stream, expected: loaded.version, events: encoded };
      const levels = this.#unique && (await this.#unique.claim(loaded, after));
      return { before, after, events, write, levels, committed: () => this.#states.cacheCommitted(loaded, after) };
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      const write = before && { stream: before.stream, expected: before.version, events: [] };
      return { refusal, events: [], ...(before && { before, write }) };
    }
  }

  #toSnapshot(state: unknown): unknown {
    const encoded = encodeState(state);
    if (encoded.type === 'encoded') return encoded.json;
    this.#warnOf(state);
    return undefined;
  }

  /** Names what cannot be stored of a state, once in a process. */
  #warnOf(state: unknown): false {
    const warning = this.#hasWarned ? undefined : describeUnstorable(this.#rules, state);
    if (warning) this.#context.runtime.logger.warn({ code: 'declaration-doubtful' }, warning);
    this.#hasWarned = true;
    return false;
  }

  #streamOf(id: string): string {
    return `${storedNameOf(this.#rules)}-${id}`;
  }
}

/** Builds the fold that turns an aggregate's events into its state, and changes no state that it is given. */
export function foldOf(rules: AggregateRules) {
  const evolve = (state: unknown, { type, data }: Named): unknown => {
    const step = rules.evolve[type];
    return step ? frozen(step(isolate(state), data)) : state;
  };
  return { initial: frozen(rules.initial), evolve };
}

function frozen(state: unknown): unknown {
  if (types.isPromise(state)) throw new TypeError('a state cannot be a promise');
  freeze(state);
  return state;
}

/** Runs `evolve` before events are stored. An event on which it throws would make its stream impossible to load. */
export function checkFoldable<State>(fold: () => State): State {
  try {
    return fold();
  } catch (cause) {
    throw new Error(`evolve must return a new state, and never throw: ${errorMessage(cause)}`, { cause });
  }
}
