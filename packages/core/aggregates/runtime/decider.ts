import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';
import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { scopedId, scopedText, unscopedId } from '@tradewind/messages/tenant.ts';
import type { Execution, ExecutionContext, AggregateExecution, RunningAggregate } from '../../commands/execution.ts';
import type { Delivered } from '../../commands/runtime/delivered.ts';
import { BatchingQueue, type Ways } from '../../commands/runtime/shared-commits/batching-queue.ts';
import type { Draft } from '../../commands/runtime/shared-commits/draft.ts';
import { asStored, checkEvents, eventTypeOf, EventWriter } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { storedNameOf } from '../../parts/stored-names.ts';
import { readStreamId } from '../../parts/stream-id.ts';
import { checkNoCopy } from '../../privacy/unmarked-copies.ts';
import { foldOf, checkFoldable, type AggregateRules } from '../../state/fold.ts';
import { freeze, isolate } from '../../state/isolation.ts';
import { snapshotSchemaOf } from '../../state/snapshot-schema.ts';
import { decodeState, encodeState } from '../../state/snapshot.ts';
import { describeUnstorable } from '../../state/warnings.ts';
import { ValueTaken } from '../../unique/rule.ts';
import type { UniqueValues } from '../../unique/runtime/unique-values.ts';
import { checkSameOwner, type OwnedCommand } from '../../commands/owner.ts';

/** From this version on, a stream without snapshots is slow to load. */
const LONG_STREAM = 10_000;
/** A version has 32 bits, so a stream is about half full here. */
const HALF_FULL_STREAM = 1_000_000_000;

/** The events of a step are looked for among this many of the latest first, and then among twenty times as many. */
const FIRST_LOOK_BACK = 200;

/** The aggregate that a command is for, or the refusal of its id. */
type Loaded = { id: string; before: VersionedState<unknown> } | Refusal;

/** Loads aggregates and decides their commands. The user's code cannot change a cached state: see isolation.ts. */
export class AggregateDecider implements RunningAggregate {
  readonly actsOutside = false;
  readonly unfolded: readonly string[];
  readonly #rules: AggregateRules;
  readonly #context: PartContext;
  readonly #states: Aggregates<unknown, Named>;
  readonly #queue = new BatchingQueue<Delivered>();
  readonly #unique: UniqueValues | undefined;
  readonly #local: readonly CommandType[];
  /** Set if personal values stay sealed in the states. */
  readonly #sealing: PartContext['personal'];
  #hasWarned = false;
  #hasMetLongStream = false;

  constructor(
    rules: AggregateRules,
    context: PartContext,
    unique?: UniqueValues,
    commands: readonly CommandType[] = [],
  ) {
    this.#local = commands.filter(({ isLocal }) => isLocal);
    this.#sealing = rules.leavesSealed ? context.personal : undefined;
    this.#unique = unique;
    this.#rules = rules;
    this.#context = context;
    const events = Object.values(context.contract.events);
    this.unfolded = events.filter(({ type }) => !rules.evolve[type]).map(({ definition }) => definition.type);
    const decoder = new Decoder(events);
    this.#states = new Aggregates({
      store: this.#sealing?.leaveSealed(context.store) ?? context.store,
      ...context.runtime,
      decider: foldOf(rules),
      decode: (envelope) => decoder.decode(envelope),
      snapshotSchema: snapshotSchemaOf(rules, context.contract),
      snapshotCodec: { write: (state) => this.#toSnapshot(state), read: (json) => decodeState(json) },
      cacheBudget: context.sharedProcess?.cacheBudget,
      isCacheable: (state) => freeze(state) !== 'opaque' || this.#warnOf(state),
      ...(rules.snapshots === undefined && { snapshotEvery: Infinity }),
    });
  }

  async load(id: string, { fresh } = { fresh: true }): Promise<VersionedState<unknown>> {
    const scoped = scopedText(currentTenant(), String(id));
    return this.open(await this.#states.loadOne(this.#streamOf(scoped), fresh));
  }

  async open(loaded: VersionedState<unknown>): Promise<VersionedState<unknown>> {
    return this.#sealing ? { ...loaded, state: await this.#sealing.openWithin(loaded.state) } : loaded;
  }

  async findId(field: string, value: unknown): Promise<string | undefined> {
    const { name, unique = {} } = this.#rules;
    if (!this.#unique || !Object.hasOwn(unique, field))
      throw new TypeError(`the aggregate ${name} has no unique ${field}`);
    const stream = await this.#unique.find(this.#streamOf(scopedId(currentTenant(), 'any')), field, value);
    return stream && unscopedId(stream.slice(this.#streamOf('').length));
  }

  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T> {
    return this.#queue.run([this.#turnOf(command, lineage)], work);
  }

  /** Like `inTurn`, for a command that may share its turn. Unique values are reserved against the store, so their commands share none. */
  inBatch(delivered: Delivered, ways: Ways<Delivered>): Promise<unknown> {
    const key = this.#turnOf(delivered.command, delivered.lineage);
    return this.#unique ? this.#queue.run([key], ways.alone) : this.#queue.runBatched(key, delivered, ways);
  }

  async execute(command: Named, context: ExecutionContext): Promise<AggregateExecution> {
    return this.decide(command, await this.loadFor(command, context), context.lineage);
  }

  async executeIn(draft: Draft, command: Named, lineage: Lineage): Promise<Execution | undefined> {
    const taking = draft.take<VersionedState<unknown>>(this.#queue, this.#turnOf(command, lineage));
    const turn = taking instanceof Promise ? await taking : taking;
    if (!turn) return undefined;
    const execution = await this.decide(
      command,
      await this.loadFor(command, { lineage, fresh: false }, turn.latest),
      lineage,
    );
    // An earlier step of the draft may free the value, so the command is decided again after that commit.
    if (execution.refusal instanceof ValueTaken) return undefined;
    turn.latest = execution.after ?? turn.latest;
    return execution;
  }

  #turnOf({ data }: Named, { tenant }: Lineage): string {
    return scopedText(tenant, String((data as Record<string, unknown>)[this.#rules.id]));
  }

  /** @param uncommitted the state that an earlier step of the same commit leaves. */
  async loadFor(
    { data }: Named,
    { lineage, fresh }: ExecutionContext,
    uncommitted?: VersionedState<unknown>,
  ): Promise<Loaded> {
    try {
      const id = readStreamId(data, this.#rules.id, lineage.tenant);
      const before = uncommitted ?? (await this.#states.loadOne(this.#streamOf(id), fresh));
      this.#warnIfLong(before);
      return before.hasExpired ? refuseExpired() : { id, before };
    } catch (refusal) {
      if (refusal instanceof Refusal) return refusal;
      throw refusal;
    }
  }

  /** Calls the user's `decide`, and returns a write that expects the loaded version. */
  async decide({ type, data, owner }: OwnedCommand, loaded: Loaded, lineage: Lineage): Promise<AggregateExecution> {
    if (loaded instanceof Refusal) return { refusal: loaded, events: [] };
    const { contract, runtime } = this.#context;
    const { id, before } = loaded;
    try {
      if (owner) checkSameOwner(owner, this.#rules.name, this.#fieldsOf(loaded));
      const world = { now: runtime.clock.now() };
      const decideOn = (given: unknown) =>
        checkEvents(contract, this.#rules.decide[type]?.(given, isolate(before.state), world), this.#local);
      const events = decideOn(data);
      if (this.#context.personal) this.#checkNoCopy({ type, data }, events, decideOn);
      const stored = this.#sealing ? await this.#seal(events) : events;
      const copies = stored.map((event) => ({ ...event, data: asStored(event.type, event.data) }));
      const after = checkFoldable(() => this.#states.evolve(before, copies));
      const encoded = new EventWriter(this.#context, id, this.#correlate(lineage, data)).events(
        this.#toWrite(events, stored),
      );
      const write = { stream: before.stream, expected: before.version, events: encoded };
      const levels = this.#unique && (await this.#unique.reserve(before, after));
      return { before, after, events, write, levels, committed: () => this.#states.cacheCommitted(before, after) };
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      return { refusal, events: [], before, write: { stream: before.stream, expected: before.version, events: [] } };
    }
  }

  #fieldsOf({ id, before }: Exclude<Loaded, Refusal>): object {
    // A field that `initial` lacks names no owner, as on a route.
    const declared = before.version > 0 ? Object.keys(this.#rules.initial ?? {}) : [];
    const state = Object.fromEntries(declared.map((field) => [field, asRecord(before.state)[field]]));
    return { ...state, [this.#rules.id]: unscopedId(id) };
  }

  #checkNoCopy({ type, data }: Named, events: Named[], decideOn: (data: unknown) => Named[]): void {
    const { contract } = this.#context;
    const message = this.#local.find((each) => each.type === type) ?? contract.commands[type];
    const typed = (all: Named[]) => all.map((event) => ({ message: eventTypeOf(contract, event), data: event.data }));
    if (message) checkNoCopy({ message, data }, typed(events), (other) => typed(decideOn(other)));
  }

  #seal(events: Named[]): Promise<Named[]> {
    const seal = async (event: Named) => ({
      ...event,
      data: await this.#sealing?.seal(eventTypeOf(this.#context.contract, event), event.data),
    });
    return Promise.all(events.map(seal));
  }

  /** `writeOld` needs the values in clear, so the store seals such an event once it has its old form. */
  #toWrite(events: Named[], sealed: Named[]): Named[] {
    if (events === sealed) return events;
    return events.map((event, index) =>
      eventTypeOf(this.#context.contract, event).definition.writeOld ? event : (sealed[index] ?? event),
    );
  }

  #correlate(lineage: Lineage, command: unknown): Lineage {
    const { correlatedBy } = this.#rules;
    const value = correlatedBy === undefined ? undefined : asRecord(command)[correlatedBy];
    return typeof value === 'string' ? { ...lineage, correlationid: scopedText(lineage.tenant, value) } : lineage;
  }

  /** Finds what an earlier command has written to the stream that `command` is for. */
  async findWriteOf(commandId: string, command: Named, lineage: Lineage): Promise<StreamWrite | undefined> {
    const loaded = await this.loadFor(command, { lineage, fresh: true });
    if (loaded instanceof Refusal) return undefined;
    const { stream, version } = loaded.before;
    for (let count = FIRST_LOOK_BACK, after = version; after > 0; count *= 20) {
      after = Math.max(0, version - count);
      const { events: latest = [] } = { ...(await this.#context.store.load([{ stream, after }]))[0] };
      const first = latest.findIndex(({ causationid }) => causationid === commandId);
      // The command may have further events before those that were read.
      if (first < 0 || (first === 0 && after > 0)) continue;
      return { stream, expected: after + first, events: latest.filter(({ causationid }) => causationid === commandId) };
    }
    return undefined;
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

  /** Names a stream that is too long, once in a process. */
  #warnIfLong({ stream, version }: VersionedState<unknown>): void {
    const hasSnapshots = this.#rules.snapshots !== undefined;
    if (this.#hasMetLongStream || version < (hasSnapshots ? HALF_FULL_STREAM : LONG_STREAM)) return;
    this.#hasMetLongStream = true;
    const advice = hasSnapshots
      ? `and can take ${2 ** 31 - 1}: go on under a new id before then`
      : 'which each process reads when it loads that state: give the aggregate `snapshots`';
    this.#context.runtime.logger.warn({ code: 'declaration-doubtful' }, `${stream} has ${version} events, ${advice}`);
  }

  #streamOf(id: string): string {
    return `${storedNameOf(this.#rules)}-${id}`;
  }
}
