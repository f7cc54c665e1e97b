import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { underway, type SagaState } from '@tradewind/sagas/domain/state.ts';
import { isWaiting, sagaFold } from '@tradewind/sagas/journal.ts';
import type { Saga } from '@tradewind/sagas/saga.ts';
import type { AuditContext, Finding } from '../../audit.ts';
import type { SagaProgress } from '../../saga-progress.ts';
import type { LedgerSources } from '../../sources.ts';
import type { StateTable } from '../../states.ts';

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
  /** Set if the saga started after its store was read, or is about to start. */
  starting?: true;
}

export type SagaTally = Required<Pick<Finding, 'breaches' | 'judged' | 'inFlight' | 'waiting'>>;

/** Tracks all instances of one declared saga during a check. */
export class SagaRuns {
  readonly #service: DeclaredService;
  readonly #saga: Saga;
  readonly #context: AuditContext;
  readonly #fold: ReturnType<typeof sagaFold>;
  readonly #prefix: string;
  readonly #runs: StateTable<Run>;
  /** The time of an event that starts a saga, by the id of that saga. */
  readonly #triggered: StateTable<number>;
  readonly #timers: StateTable<true>;

  constructor(service: DeclaredService, saga: Saga, context: AuditContext) {
    this.#service = service;
    this.#saga = saga;
    this.#context = context;
    this.#fold = sagaFold(saga);
    this.#prefix = `${saga.name}-`;
    this.#runs = context.table();
    this.#triggered = context.table();
    this.#timers = context.table();
  }

  async beforeStores(sources: LedgerSources): Promise<void> {
    for await (const { stream, version } of sources.store(this.#service.name).streams(this.#prefix))
      this.#runs.set(stream.slice(this.#prefix.length), { before: version });
  }

  event(service: string, envelope: Envelope, event: Named | undefined): void {
    if (service === this.#service.name && envelope.subject.startsWith(this.#prefix)) this.#evolve(envelope);
    const id = event && this.#idStartedBy(service, event, envelope);
    if (id !== undefined && !this.#runs.get(id)) this.#triggered.set(id, Date.parse(envelope.time));
  }

  timer(service: string, id: string): void {
    if (service === this.#service.name) this.#timers.set(id, true);
  }

  /**
   * Finds the sagas that have started since their store was read, or are about to: a store that was read later may show
   * their effects. @param unpublished whether an event waited in some outbox.
   */
  async afterStores(sources: LedgerSources, unpublished: boolean): Promise<void> {
    let isBehind: boolean | undefined = unpublished || undefined;
    for (const [id, at] of this.#triggered.entries())
      if (!this.#runs.get(id) && (!this.#context.predatesCheck(at) || (isBehind ??= await this.#isBehind())))
        this.#runs.set(id, { starting: true });
    for await (const { stream } of sources.store(this.#service.name).streams(this.#prefix)) {
      const id = stream.slice(this.#prefix.length);
      if (!this.#runs.get(id)) this.#runs.set(id, { starting: true });
    }
  }

  progressOf(id: string): SagaProgress | undefined {
    const { before = 0, state, endedAt = Infinity, starting } = this.#runs.get(id) ?? {};
    if (!state) return starting && 'in-flight';
    if (endedAt <= before) return 'ended';
    return isWaiting(this.#saga, state) ? 'waiting' : 'in-flight';
  }

  addTo(tally: SagaTally): void {
    for (const [id, run] of this.#runs.entries()) {
      const problem = this.#findProblem(id, run);
      if (problem) tally.breaches.add(this.#prefix + id, problem);
      if (problem || run.endedAt) tally.judged += 1;
      else if (run.state ?? run.starting) tally[this.progressOf(id) === 'waiting' ? 'waiting' : 'inFlight'] += 1;
    }
  }

  #findProblem(id: string, { state, endedAt, againAt, doneTwice }: Run): string | undefined {
    if (doneTwice) return `has done the step ${doneTwice} twice`;
    if (againAt) return `ended at version ${endedAt}, but version ${againAt} starts or ends it again`;
    if (!state || endedAt || this.#timers.get(this.#saga.timerId(id))) return undefined;
    return `is stranded: it is ${state.status}, but has no timer`;
  }

  #evolve(envelope: Envelope): void {
    const id = envelope.subject.slice(this.#prefix.length);
    const run = this.#runs.get(id) ?? {};
    const before = run.state ?? this.#fold.initial;
    const after = this.#evolveIfKnown(before, envelope);
    if (after === before) return;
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

  #idStartedBy(service: string, { type, data }: Named, { time }: Envelope): string | undefined {
    const { triggers, id: field } = this.#saga.definition;
    const trigger = triggers.find(
      (each) => each.type === 'start' && each.event.type === type && each.event.service === service,
    );
    try {
      const id = (trigger?.read(data, { time }) as Record<string, unknown> | undefined)?.[field];
      return typeof id === 'string' ? id : undefined;
    } catch {
      return undefined; // The saga's consumer fails in the same way, and parks the record.
    }
  }

  /** Whether the saga's service has unread or parked log records. */
  async #isBehind(): Promise<boolean> {
    const groups = this.#service.needs.groups.map(({ name }) => name);
    for (const group of groups)
      if ((await this.#context.log.lag(group)).some(({ committed, next }) => committed < next)) return true;
    for await (const { group, state } of this.#context.setAside())
      if (state === 'parked' && groups.includes(group)) return true;
    return false;
  }
}

function findRepeatedStep(saga: SagaState): string | undefined {
  const steps = underway(saga)?.done.map(({ step }) => step) ?? [];
  return steps.find((step, at) => steps.indexOf(step) < at);
}
