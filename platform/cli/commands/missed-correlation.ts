import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { askIfMeant, findNearNames } from '@tradewind/messages/near-names.ts';

/** Learns from the records that `events tail` reads anyway why a correlation id has none. */
export class MissedCorrelation {
  readonly #id: string;
  #near: string[] = [];
  #isFound = false;
  #hasExpired = false;

  constructor(id: string) {
    this.#id = id;
  }

  note({ correlationid, type, data }: Envelope): void {
    this.#isFound ||= correlationid === this.#id;
    if (this.#isFound || !correlationid) return;
    this.#near = findNearNames(this.#id, [...this.#near, correlationid]);
    if (type !== 'tradewind.engine.history-expired.v1') return;
    const { streams, tombstones } = asRecord(data) as { streams: string[]; tombstones: boolean };
    this.#hasExpired ||= tombstones && streams.some((stream) => stream.endsWith(`-${this.#id}`));
  }

  /** @param isCut whether the log has dropped its oldest records */
  explain(isCut: boolean): string | undefined {
    if (this.#isFound) return undefined;
    const missed = `The log has no event of ${this.#id}.`;
    if (this.#hasExpired) return `${missed} It has expired.`;
    const older = ' Older events have left the log: `sagas show` and `events state` ask the store.';
    return missed + askIfMeant(this.#near) + (isCut ? older : '');
  }
}
