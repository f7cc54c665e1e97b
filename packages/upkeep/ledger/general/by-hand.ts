import type { ArchivedLetter } from '@tradewind/core/commands/dead-letters/schemas.ts';
import { endedByHand, engine, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { AuditContext, Handlers } from '../audit.ts';
import type { CheckResult, HandAction } from '../check-result.ts';
import type { KeptTable, StateTable } from '../tables.ts';

const LISTED = 10;
const endings = new Decoder<EventType>([engine.SagaStepDone, engine.SagaStepTolerated]);

/**
 * Collects what operators have done by hand: steps that they have ended, and dead letters that they have archived. No
 * service has an event of such an effect, so an invariant may report a breach. That breach stays one, and names the action.
 */
export class ActionsByHand {
  readonly levels = [LEVEL_KINDS.archivedLetter.name];
  /** The actions by the correlation id. Each check reads all levels, so only the steps are kept for the next one. */
  readonly #steps: KeptTable<HandAction[]>;
  readonly #letters: StateTable<HandAction[]>;

  readonly on: Handlers = {
    event: ({ envelope }) => {
      if (!asRecord(envelope.data)['byHand'] || !endings.find(envelope)) return;
      const ended = endedByHand({ type: endings.find(envelope)?.type, data: envelope.data } as EngineEvent);
      if (!ended) return;
      const { step, action, by, reason } = ended;
      add(this.#steps, { subject: envelope.correlationid, what: `${action} ${step}`, by, reason, at: envelope.time });
    },
    level: ({ level }) => {
      const { queue, id, archived, envelope } = level.data as ArchivedLetter;
      const { correlationid } = asRecord(envelope);
      const subject = typeof correlationid === 'string' ? correlationid : id;
      add(this.#letters, { subject, what: `archived a dead letter of ${queue}`, ...archived });
    },
  };

  constructor(context: AuditContext) {
    this.#steps = context.keep('steps ended by hand');
    this.#letters = context.table();
  }

  /** Adds the actions to a check's result, and to each named breach of the same id. */
  async addTo(result: CheckResult): Promise<CheckResult> {
    await this.#steps.review(() => ({ counts: {}, open: false }));
    const byHand = { count: 0, latest: [] as HandAction[] };
    for (const table of [this.#steps, this.#letters])
      for (const [, actions] of table.entries()) {
        byHand.count += actions.length;
        byHand.latest = [...byHand.latest, ...actions].sort((a, b) => b.at.localeCompare(a.at)).slice(0, LISTED);
      }
    if (byHand.count === 0) return result;
    const invariants = result.invariants.map(({ breaches, ...rest }) => ({
      ...rest,
      breaches: { ...breaches, first: breaches.first.map((each) => this.#explain(each)) },
    }));
    return { ...result, invariants, byHand };
  }

  #explain(breach: { subject: string; detail: string }) {
    const [action] = this.#steps.get(breach.subject) ?? this.#letters.get(breach.subject) ?? [];
    return action
      ? { ...breach, detail: `${breach.detail} (${describePrincipal(action.by)} has ${action.what}: ${action.reason})` }
      : breach;
  }
}

function add(table: StateTable<HandAction[]>, action: HandAction): void {
  table.set(action.subject, [...(table.get(action.subject) ?? []), action]);
}
