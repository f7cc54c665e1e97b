import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { tableErrors } from '../errors.ts';
import type { Contents, Progress, RowWrites, TableStore, TableTransaction } from '../port.ts';
import type { Projection } from './definition.ts';
import type { Call, Effect, Effects } from './effects.ts';
import type { Handled } from './kept-events.ts';

interface Parts {
  projection: Projection;
  effects: Effects;
  store: TableStore;
}

/** Runs a projection's handlers and its `erase` in one transaction. */
export class UserCalls {
  readonly #parts: Parts;
  readonly #transaction: TableTransaction;
  readonly #progress: Progress;
  readonly #contents: Contents;
  readonly #lastWrites: () => RowWrites;
  readonly #erased = new Set<string>();
  /** The tables that `erase` has written, which may be any. */
  #excused: string[] = [];

  static async open(parts: Parts, transaction: TableTransaction): Promise<UserCalls> {
    return new UserCalls(parts, transaction, await transaction.countWrites(parts.projection.definition.fills));
  }

  private constructor(parts: Parts, transaction: TableTransaction, lastWrites: () => RowWrites) {
    this.#parts = parts;
    this.#transaction = transaction;
    this.#progress = parts.store.progressOf(parts.projection.name, transaction);
    this.#contents = parts.store.contentsIn(transaction);
    this.#lastWrites = lastWrites;
  }

  /** Learns which people of these events are erased. That must precede their `run`. */
  async lookUpErasures(effects: Effect[]): Promise<void> {
    const subjects = effects.flatMap((each) => (each.type === 'event' ? each.subjects : []));
    for (const subject of await this.#progress.erasedAmong(subjects)) this.#erased.add(subject);
  }

  async effectOfKept(envelope: Envelope): Promise<Effect> {
    const effect = this.#parts.effects.of(envelope);
    await this.lookUpErasures([effect]);
    return effect;
  }

  async run(effect: Effect): Promise<Handled> {
    if (effect.type === 'none') return 'skipped';
    if (effect.type === 'erasure') {
      await this.#progress.addErasure(effect.subject);
      this.#erased.add(effect.subject);
      await this.#erase(effect.subject);
      return 'changed';
    }
    const handled = await this.#handle(effect.toCall(this.#erased));
    // An event may follow its person's erasure, and bring back a row that `erase` has deleted.
    for (const subject of effect.subjects) if (this.#erased.has(subject)) await this.#erase(subject);
    return handled;
  }

  /** A rebuild would repeat a write to a table that it does not empty. @throws CodedError `projection-invalid` */
  async checkWritten(): Promise<void> {
    const { name, definition } = this.#parts.projection;
    const allowed = [...definition.fills, ...this.#excused];
    const stray = (await this.#contents.written()).find((table) => !allowed.includes(table));
    if (stray)
      throw tableErrors.error(
        'projection-invalid',
        `the projection ${name} writes to ${stray}, which is not in its "fills"`,
      );
  }

  async #handle({ tenant, run }: Call): Promise<Handled> {
    let statements = 0;
    const counting = (connection: Connection): Connection => ({
      query(statement) {
        statements += 1;
        return connection.query(statement);
      },
    });
    await this.#transaction.runFor(tenant, run, counting);
    const { inserted, changed } = this.#lastWrites();
    if (inserted > 0) return 'inserted';
    if (changed > 0) return 'changed';
    return statements > 0 ? 'missed' : 'skipped';
  }

  async #erase(subject: string): Promise<void> {
    await this.checkWritten();
    const { tenant, run } = this.#parts.effects.erasureOf(subject);
    await this.#transaction.runFor(tenant, run);
    this.#excused = await this.#contents.written();
  }
}
