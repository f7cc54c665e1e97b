import { hash } from 'node:crypto';
import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { withLevels } from '@tradewind/event-store/joint-append.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { listRoundings } from '@tradewind/messages/large-integers.ts';
import { scopedId, tenantField } from '@tradewind/messages/tenant.ts';
import { findAggregate } from '../../aggregates/runtime/routes.ts';
import type { Execution, ExecutionContext, RunningAggregate } from '../../commands/execution.ts';
import { NO_RECEIPT, ReceiptStore } from '../../commands/runtime/receipt-store.ts';
import { commitStep } from '../../commands/runtime/shared-commits/shared-commits.ts';
import { checkEvents, checkMadeData, EventWriter, type Decided } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { isStreamId, readStreamId } from '../../parts/stream-id.ts';
import { toStoredTenant } from '../../tenants/tenants.ts';

export const OUTCOMES = ['done', 'repeated', 'ignored'] as const;

type Outcome = (typeof OUTCOMES)[number];

/** How many entries of a batch are taken at once, so that their appends can share commits. */
const ENTRIES_AT_ONCE = 32;

/** A delivery, or one item of a batch. Each function calls the user's code. */
export interface Entry {
  id(): string;
  tenant(): unknown;
  messages(): Decided<Named>;
}

/** The webhook or source that entries come through. */
interface Inlet {
  kind: 'webhook' | 'source';
  name: string;
  /** The inlet's name in receipts and streams. */
  storedAs: string;
  /** The field by which the inlet's events are ordered. */
  key?: string | undefined;
  /** The declared function `tenant`, if there is one. */
  tenant?: unknown;
  /** The commands that the inlet may return, if those include local ones. Default: those of the service's contract. */
  commands?: Contract['commands'];
}

/** A checked message, the id of the thing that it is about, and the executor that turns it into a write. */
interface Addressed {
  message: Named;
  id: string;
  executor: Pick<RunningAggregate, 'inTurn'> & {
    execute(message: Named, context: ExecutionContext): Promise<Execution>;
  };
}

/**
 * Gives each message of a webhook or a source one effect. A message leaves a receipt, as a saga's command does: unlike the
 * response under an idempotency key, a receipt is never pruned. The events name the receipt as their cause, so a
 * recovery writes it again.
 */
export class Deliveries {
  readonly #context: PartContext;
  readonly #inlet: Inlet;
  readonly #subject: string;
  readonly #receipts: ReceiptStore;

  constructor(context: PartContext, inlet: Inlet) {
    this.#context = context;
    this.#inlet = inlet;
    this.#subject = `the ${inlet.kind} ${inlet.name}`;
    if (context.tenants && !inlet.tenant)
      refuseDeclaration(`${this.#subject} needs the function tenant, since ${context.contract.service} has tenants`);
    this.#receipts = new ReceiptStore(context);
  }

  /**
   * Takes the entries of a request. Those about one thing keep their order. An entry that fails holds up no other,
   * since a provider may put it into every further batch.
   * @param sent the bytes from which the user's code has read the entries.
   * @throws the error of an entry that has failed, so that the provider sends the request again
   */
  async take(entries: Entry[], traceparent: string | undefined, sent?: Buffer): Promise<Outcome> {
    const roundings = new Set(sent && listRoundings(sent.toString('latin1')));
    const turns = new KeyedQueue();
    const failures: unknown[] = [];
    const outcomes = await mapInBatches(entries, ENTRIES_AT_ONCE, async (entry) => {
      try {
        return await this.#takeEntry(entry, traceparent, turns, roundings);
      } catch (error) {
        // While the store is away, each further entry would only wait for its own timeout.
        if (error instanceof CodedError && error.canRetry) throw error;
        if (error instanceof Refusal) this.#logRefusal(entry, error);
        failures.push(error);
        return 'ignored';
      }
    });
    // A mistake in the code comes before a refusal, so that the log has it.
    if (failures.length > 0) throw failures.find((error) => !(error instanceof Refusal)) ?? failures[0];
    return OUTCOMES.find((outcome) => outcomes.includes(outcome)) ?? 'ignored';
  }

  /** Checks all messages of an entry, and then commits them in their order. A refusal ends that. */
  async #takeEntry(
    entry: Entry,
    traceparent: string | undefined,
    turns: KeyedQueue,
    roundings: Set<string>,
  ): Promise<Outcome> {
    const messages = [entry.messages() || []].flat();
    if (messages.length === 0) return 'ignored';
    const tenant = this.#tenantOf(entry);
    const receiptId = this.#receiptIdOf(entry.id(), tenant);
    const all = messages.map((message) => this.#address(message, tenant));
    if (roundings.size > 0) this.#checkDigits([entry.id(), tenant, all.map(({ message }) => message)], roundings);
    const scoped = { ...(traceparent !== undefined && { traceparent }), ...tenantField(tenant) };
    const { isTenantDeleted } = this.#context;
    return turns.run([receiptId, ...all.map(({ id }) => id)], async () => {
      if (isTenantDeleted && (await isTenantDeleted(tenant))) return 'ignored';
      let outcome: Outcome = 'repeated';
      // No id has a slash before a number, so the receipts of further messages are those of no other entry.
      for (const [index, addressed] of all.entries())
        if (await this.#takeOnce(index === 0 ? receiptId : `${receiptId}/${index}`, addressed, scoped))
          outcome = 'done';
      return outcome;
    });
  }

  /**
   * Commits the effect of a message with its receipt, unless that receipt exists.
   * @returns whether the message was new
   * @throws Refusal of the aggregate. It leaves no receipt, so the provider's retry is decided again.
   */
  async #takeOnce(
    causationid: string,
    { message, id, executor }: Addressed,
    scoped: Partial<Lineage>,
  ): Promise<boolean> {
    const isTaken = async () => (await this.#receipts.find(causationid)).revision > 0;
    const lineage: Lineage = { correlationid: id, causationid, ...scoped };
    const attempt = async () => {
      if (await isTaken()) return false;
      const { write, levels, refusal, committed } = await executor.execute(message, { lineage, fresh: true });
      // Another process may have just committed this delivery, and so have caused the refusal.
      if (refusal && (await isTaken())) return false;
      if (refusal || !write) throw refusal ?? new Error('a message that is not refused has a write');
      const answer = write.events.length > 0 ? this.#receipts.toRecorded(write) : ({ outcome: 'done' } as const);
      const { store, effects } = withLevels(this.#receipts.toAppend(causationid, NO_RECEIPT, { answer }), levels);
      await commitStep(this.#context, { store, writes: [write], effects, committed });
      return true;
    };
    const isNew = await executor.inTurn(message, lineage, () => retryOnConflict(this.#context.runtime, attempt));
    return isNew === true;
  }

  /** Neighbouring ids that the user's code has read with `JSON.parse` would become one, and their entries would pass for repeats. */
  #checkDigits(made: unknown, roundings: Set<string>): void {
    if (
      JSON.stringify(made)
        .match(/\d{16,}/g)
        ?.some((digits) => roundings.has(digits))
    )
      throw new TypeError(
        `${this.#subject} has rounded an integer beyond 2^53: read the JSON with parseExactJson, and give the field the schema int64`,
      );
  }

  /** The refusal's text is left out, since it may quote the delivery. */
  #logRefusal(entry: Entry, { code }: Refusal): void {
    const { kind, name } = this.#inlet;
    const fields = { code, [kind]: name, delivery: readId(entry) };
    this.#context.runtime.logger.warn(fields, `a delivery of ${this.#subject} was refused with ${code}`);
  }

  /** Reads a tenant as that of a token is read. */
  #tenantOf(entry: Entry): string | undefined {
    const { tenants } = this.#context;
    if (!tenants) return undefined;
    const tenant = entry.tenant();
    if (typeof tenant === 'string' && tenant !== '' && tenant.isWellFormed())
      return toStoredTenant(tenants, subjectToId(tenant));
    throw new TypeError(`the function tenant of ${this.#subject} must return a text that is not empty`);
  }

  /** An id that does not fit into a name is hashed. The slash keeps its digest apart from the ids that fit. */
  #receiptIdOf(deliveryId: string, tenant: string | undefined): string {
    const { kind, storedAs } = this.#inlet;
    if (typeof deliveryId !== 'string' || deliveryId === '')
      throw new TypeError(`the function id of ${this.#subject} must return a text that is not empty`);
    const digest = () => `sha256/${hash('sha256', deliveryId, 'base64url')}`;
    return `${kind}:${scopedId(tenant, storedAs)}:${isStreamId(deliveryId) ? deliveryId : digest()}`;
  }

  #address(made: Named, tenant: string | undefined): Addressed {
    const { commands = this.#context.contract.commands } = this.#inlet;
    const command = Object.hasOwn(commands, made.type) ? commands[made.type] : undefined;
    if (!command) return this.#addressEvent(made, tenant);
    const aggregate = findAggregate(this.#context, command, this.#subject);
    const message = { type: command.type, data: checkMadeData(command, made.data, []) };
    return {
      message,
      id: readStreamId(message.data, aggregate.rules.id, tenant),
      executor: this.#context.use(aggregate),
    };
  }

  #addressEvent(made: Named, tenant: string | undefined): Addressed {
    const { storedAs, key } = this.#inlet;
    const [message = made] = checkEvents(this.#context.contract, made);
    if (key === undefined) throw new TypeError(`${this.#subject} returns an event, so it needs a key`);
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

/** Returns an entry's id for the log. `handle` may have refused the entry because it has none. */
function readId(entry: Entry): string | undefined {
  try {
    return entry.id();
  } catch {
    return undefined;
  }
}
