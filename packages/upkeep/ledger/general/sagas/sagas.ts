import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from '../../audit.ts';
import type { Checkpoint } from '../../continuing/checkpoint.ts';
import { slower, type SagaProgress } from '../../saga-progress.ts';
import type { LedgerSources } from '../../sources.ts';
import type { StateTable } from '../../tables.ts';
import { SagaRuns } from './saga-runs.ts';

/**
 * Checks that every saga ends once, and has a timer until then. The sagas' streams are also listed before and after the
 * stores are read: only if a saga had ended before that reading does every store show all of its effects.
 */
export class Sagas implements AuditRun {
  readonly #all: SagaRuns[];
  readonly #context: AuditContext;
  readonly #unsettled: StateTable<SagaProgress>;
  #unpublished = false;

  readonly on: Handlers = {
    event: ({ service, envelope, event }) => this.#all.forEach((runs) => runs.event(service, envelope, event)),
    timer: ({ service, id }) => this.#all.forEach((runs) => runs.timer(service, id)),
    unpublished: () => void (this.#unpublished = true),
  };

  constructor(context: AuditContext) {
    this.#context = context;
    this.#unsettled = context.table();
    this.#all = context.system.services.flatMap((service) =>
      service.parts.filter(isSaga).map((saga) => new SagaRuns(service, saga, context)),
    );
  }

  async beforeStores(sources: LedgerSources, last: Checkpoint | undefined): Promise<void> {
    for (const runs of this.#all) await runs.beforeStores(sources, last);
  }

  async afterStores(sources: LedgerSources, last: Checkpoint | undefined): Promise<void> {
    for (const runs of this.#all) await runs.afterStores(sources, last, this.#unpublished);
  }

  progressOf(id: string): SagaProgress | undefined {
    const found = this.#all.flatMap((runs) => runs.progressOf(id) ?? []);
    return found.length > 0 ? found.reduce(slower) : undefined;
  }

  /** Lists the ids that have a saga which has not ended. They are known after `findings`. */
  unsettled(): Iterable<[id: string, progress: SagaProgress]> {
    return this.#unsettled.entries();
  }

  async findings(): Promise<Finding[]> {
    if (this.#all.length === 0) return [];
    const tally = { breaches: this.#context.breaches(), judged: 0, inFlight: 0, waiting: 0 };
    const note = (id: string, progress: SagaProgress) =>
      this.#unsettled.set(id, slower(this.#unsettled.get(id), progress));
    for (const runs of this.#all) await runs.addTo(tally, note);
    const says = 'each saga ends once, and has a timer until then';
    return [{ name: 'every-saga-ends', says, kind: 'settled', of: 'sagas', ...tally }];
  }
}
