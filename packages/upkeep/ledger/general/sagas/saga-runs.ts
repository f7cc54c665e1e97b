import { toStreamId } from '@tradewind/core/parts/stream-id.ts';
import { underway, type SagaState } from '@tradewind/core/sagas/domain/state.ts';
import { isWaiting, sagaFold } from '@tradewind/core/sagas/journal.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { findRepeated } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { AuditContext, Finding } from '../../audit.ts';
import type { Checkpoint } from '../../continuing/checkpoint.ts';
import type { SagaProgress } from '../../saga-progress.ts';
import type { LedgerSources } from '../../sources.ts';
import type { KeptTable, StateTable } from '../../tables.ts';

/** The ledger's findings about the saga with one id. */
interface Run {
  /** The version of the saga's stream before any store was read. */
  before?: number;
  /** The saga's state; absent if its store had no event of it. */
  state?: SagaState;
  endedAt?: number;
  /** The version of an event that started or ended the saga a second time. */
  againAt?: number;
  /** The name of a step that the saga's stream records as done twice. */
  doneTwice?: string;
}

export type SagaTally = Required<Pick<Finding, 'breaches' | 'judged' | 'inFlight' | 'waiting'>>;

/** Tracks all instances of one declared saga during a check. */
export class SagaRuns {
  readonly #service: DeclaredService;
  readonly #saga: Saga;
  readonly #context: AuditContext;
  readonly #fold: ReturnType<typeof sagaFold>;
  readonly #prefix: string;
  readonly #runs: KeptTable<Run>;
  /** The timestamp of each event that should start a saga, by the id of that saga. */
  readonly #triggered: KeptTable<number>;
  /** The sagas that started after their store was read, or are about to start. */
  readonly #starting: StateTable<true>;
  readonly #timers: StateTable<true>;

  constructor(service: DeclaredService, saga: Saga, context: AuditContext) {
    this.#service = service;
    this.#saga = saga;
    this.#context = context;
    this.#fold = sagaFold(saga);
    this.#prefix = `${saga.storedAs}-`;
    this.#runs = context.keep(`sagas ${service.name}.${saga.name}`);
    this.#triggered = context.keep(`triggers ${service.name}.${saga.name}`);
    this.#starting = context.table();
    this.#timers = context.table();
  }

  async beforeStores(sources: LedgerSources, last: Checkpoint | undefined): Promise<void> {
    // A saga whose end the last check saw has ended before this check reads any store.
    for await (const [id, run] of this.#runs.due())
      if (run.endedAt) this.#runs.set(id, { ...run, before: run.endedAt });
    for await (const [id, before] of this.#listChanged(sources, last))
      this.#runs.set(id, { ...this.#runs.get(id), before });
  }

  event(service: string, envelope: Envelope, event: Named | undefined): void {
    if (service === this.#service.name && envelope.subject.startsWith(this.#prefix)) this.#evolve(envelope);
    const id = event && this.#idStartedBy(service, event, envelope);
    if (id !== undefined && !this.#hasStarted(id) && !this.#context.expiry?.mayBeGone(envelope))
      this.#triggered.set(id, Date.parse(envelope.time));
  }

  timer(service: string, id: string): void {
    if (service === this.#service.name) this.#timers.set(id, true);
  }

  /**
   * Finds the sagas that have started since their store was read, or are about to start. They count as in flight, since
   * a store that was read later may show their effects.
   * @param unpublished whether an event waited in some outbox.
   */
  async afterStores(sources: LedgerSources, last: Checkpoint | undefined, unpublished: boolean): Promise<void> {
    let isBehind: boolean | undefined = unpublished || undefined;
    for await (const [id, at] of this.#triggered.due())
      if (!this.#hasStarted(id) && (!this.#context.predatesCheck(at) || (isBehind ??= await this.#isBehind())))
        this.#starting.set(id, true);
    await this.#triggered.review((_, id) => ({ counts: {}, open: !this.#hasStarted(id) }));
    for await (const [id, version] of this.#listChanged(sources, last))
      if (!this.#hasStarted(id) && this.#hasGrown(id, version)) this.#starting.set(id, true);
  }

  progressOf(id: string, run = this.#runs.get(id)): SagaProgress | undefined {
    const { before = 0, state, endedAt = Infinity } = run ?? {};
    if (!state) return this.#starting.get(id) && 'in-flight';
    if (endedAt <= before) return 'ended';
    return isWaiting(this.#saga, state) ? 'waiting' : 'in-flight';
  }

  /** @param noteUnsettled is called for each saga that had not ended before the stores were read. */
  async addTo(tally: SagaTally, noteUnsettled: (id: string, progress: SagaProgress) => void): Promise<void> {
    const sums = await this.#runs.review((run, id) => {
      const problems = this.#findProblems(id, run);
      const [problem] = problems;
      const progress = this.progressOf(id, run) ?? 'ended';
      if (problem) tally.breaches.add(this.#prefix + id, problem, problems.join());
      if (progress !== 'ended') noteUnsettled(id, progress);
      const counted = problem || run.endedAt ? 'judged' : progress;
      return { counts: run.state ? { [counted]: 1 } : {}, open: problem !== undefined || progress !== 'ended' };
    });
    tally.judged += sums.judged ?? 0;
    tally.waiting += sums.waiting ?? 0;
    tally.inFlight += sums['in-flight'] ?? 0;
    for (const [id] of this.#starting.entries()) {
      tally.inFlight += 1;
      noteUnsettled(id, 'in-flight');
    }
  }

  /** A stream may have only events that wait for its saga's start. */
  #hasStarted(id: string): boolean {
    return this.#runs.get(id)?.state !== undefined;
  }

  #hasGrown(id: string, version: number): boolean {
    return version > (this.#runs.get(id)?.before ?? 0);
  }

  /** Lists the sagas with their versions. A continued check leaves out those that have no new events. */
  async *#listChanged(
    sources: LedgerSources,
    last: Checkpoint | undefined,
  ): AsyncIterable<[id: string, version: number]> {
    const { name } = this.#service;
    for await (const { stream, version } of sources.store(name).streams(this.#prefix, last?.stores[name]))
      yield [stream.slice(this.#prefix.length), version];
  }

  /** Lists all that is wrong with a saga. A report shows the first problem; all together identify the breach. */
  #findProblems(id: string, { state, endedAt, againAt, doneTwice }: Run): string[] {
    const isStranded = state && !endedAt && !this.#timers.get(this.#saga.timerId(id));
    return [
      ...(doneTwice ? [`has done the step ${doneTwice} twice`] : []),
      ...(againAt ? [`ended at version ${endedAt}, but version ${againAt} starts or ends it again`] : []),
      ...(isStranded ? [`is stranded: it is ${state.status}, but has no timer`] : []),
    ];
  }

  #evolve(envelope: Envelope): void {
    const id = envelope.subject.slice(this.#prefix.length);
    const run = this.#runs.get(id) ?? {};
    const before = run.state ?? this.#fold.initial;
    const after = this.#evolveIfKnown(before, envelope);
    if (after === before || after.status === 'absent') return;
    const repeated = findRepeatedStep(after);
    if (repeated) run.doneTwice = repeated;
    if (run.endedAt) run.againAt ??= envelope.streamversion ?? 0;
    else if (after.status !== 'ended') run.state = after;
    else Object.assign(run, { state: { status: 'ended', outcome: after.outcome }, endedAt: envelope.streamversion });
    this.#runs.set(id, run);
  }

  /**
   * Applies an event to a saga's state. An event of an unknown type is skipped, since `streams-gap-free` reports it.
   */
  #evolveIfKnown(state: SagaState, envelope: Envelope): SagaState {
    try {
      return this.#fold.evolve(state, envelope);
    } catch (error) {
      if (error instanceof CodedError) return state;
      throw error;
    }
  }

  #idStartedBy(service: string, { type, data }: Named, { time, tenant }: Envelope): string | undefined {
    const { triggers, id: field } = this.#saga.definition;
    const trigger = triggers.find(
      (each) => each.type === 'start' && each.event.type === type && each.event.service === service,
    );
    try {
      const id = (trigger?.read(data, { time }) as Record<string, unknown> | undefined)?.[field];
      return toStreamId(tenant, id);
    } catch {
      return undefined; // The saga's consumer fails in the same way, and parks the record.
    }
  }

  /** Whether the saga's service has unread or parked log records. */
  async #isBehind(): Promise<boolean> {
    const groups = this.#service.needs.groups.map(({ name }) => name);
    for (const { name, topics } of this.#service.needs.groups)
      if ((await totalLag(this.#context.log, name, topics)) > 0) return true;
    for await (const { group, state } of this.#context.setAside())
      if (state === 'parked' && groups.includes(group)) return true;
    return false;
  }
}

function findRepeatedStep(saga: SagaState): string | undefined {
  return findRepeated(underway(saga)?.done.map(({ step }) => step) ?? []);
}
