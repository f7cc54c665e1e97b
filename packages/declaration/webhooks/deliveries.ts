import { hash } from 'node:crypto';
import type { RouteRequest } from '@tradewind/chassis/http/route.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import type { Executor } from '../runtime/commands/guard.ts';
import { checkEvents, checkMadeData, EventWriter } from '../commands/own-events.ts';
import { NO_RECEIPT, receiptSettings, ReceiptStore } from '../runtime/commands/receipt-store.ts';
import { isStreamId, readStreamId } from '../commands/stream-id.ts';
import type { PartContext } from '../part.ts';
import { findAggregate } from '../routes/aggregate-routes.ts';
import type { RouteSpec } from '../routes/spec.ts';
import { toLineage } from '../routes/write-request.ts';

export const OUTCOMES = ['done', 'repeated', 'ignored'] as const;

interface Source {
  /** The webhook's name in receipts and streams. */
  storedAs: string;
  /** The field by which the webhook's events are ordered. */
  key: string | undefined;
  route: RouteSpec;
}

/** A checked message, the id of the thing that it is about, and the executor that turns it into a write. */
interface Addressed {
  message: Named;
  id: string;
  executor: Pick<Executor, 'inTurn' | 'execute'>;
}

/**
 * Gives each delivery of a webhook one effect. A delivery leaves a receipt, as a saga's command does: unlike the
 * response under an idempotency key, a receipt is never pruned. The events name the receipt as their cause, so a
 * recovery writes it again.
 */
export class Deliveries {
  readonly #context: PartContext;
  readonly #source: Source;
  readonly #receipts: ReceiptStore;

  constructor(context: PartContext, source: Source) {
    this.#context = context;
    this.#source = source;
    this.#receipts = new ReceiptStore(context, context.use(receiptSettings).RECEIPTS);
  }

  /**
   * Commits the effect of a delivery with its receipt, unless that receipt exists.
   * @throws Refusal of the aggregate. It leaves no receipt, so the provider's retry is decided again.
   */
  async takeOnce(deliveryId: string, made: Named, request: RouteRequest): Promise<'done' | 'repeated'> {
    const causationid = this.#receiptIdOf(deliveryId, request.tenant);
    const isTaken = async () => (await this.#receipts.find(causationid)).revision > 0;
    const { message, id, executor } = this.#address(made, request.tenant);
    const lineage: Lineage = { ...toLineage(id, request), causationid };
    const attempt = async () => {
      if (await isTaken()) return false;
      const { write, refusal, committed } = await executor.execute(message, { lineage, fresh: true });
      // Another process may have just committed this delivery, and so have caused the refusal.
      if (refusal && (await isTaken())) return false;
      if (refusal || !write) throw refusal ?? new Error('a message that is not refused has a write');
      const answer = write.events.length > 0 ? this.#receipts.toRecorded(write) : ({ outcome: 'done' } as const);
      await this.#receipts.save(causationid, NO_RECEIPT, { answer }, [write]);
      committed?.();
      return true;
    };
    const isNew = await executor.inTurn(message, lineage, () => retryOnConflict(this.#context.runtime, attempt));
    return isNew === true ? 'done' : 'repeated';
  }

  /** An id that does not fit into a name is hashed. The slash keeps its digest apart from the ids that fit. */
  #receiptIdOf(deliveryId: string, tenant: string | undefined): string {
    const { storedAs, route } = this.#source;
    if (typeof deliveryId !== 'string' || deliveryId === '')
      throw new TypeError(`the function id of the webhook ${route.path} must return a text that is not empty`);
    const digest = () => `sha256/${hash('sha256', deliveryId, 'base64url')}`;
    return `webhook:${scopedId(tenant, storedAs)}:${isStreamId(deliveryId) ? deliveryId : digest()}`;
  }

  #address(made: Named, tenant: string | undefined): Addressed {
    const { commands } = this.#context.contract;
    const command = Object.hasOwn(commands, made.type) ? commands[made.type] : undefined;
    if (!command) return this.#addressEvent(made, tenant);
    const aggregate = findAggregate(this.#context, command, this.#source.route);
    const message = { type: command.type, data: checkMadeData(command, made.data, []) };
    return {
      message,
      id: readStreamId(message.data, aggregate.rules.id, tenant),
      executor: this.#context.use(aggregate),
    };
  }

  #addressEvent(made: Named, tenant: string | undefined): Addressed {
    const { storedAs, key, route } = this.#source;
    const [message = made] = checkEvents(this.#context.contract, made);
    if (key === undefined) throw new TypeError(`the webhook ${route.path} returns an event, so it needs a key`);
    const id = readStreamId(message.data, key, tenant);
    const executor: Addressed['executor'] = {
      inTurn: (_message, _lineage, work) => work(),
      execute: async (event, { lineage }) => {
        const events = new EventWriter(this.#context, id, lineage).events([event]);
        return { write: { stream: `${storedAs}:${id}`, expected: 'any', events } };
      },
    };
    return { message, id, executor };
  }
}
