import type { Logger } from '@tradewind/chassis/logger.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import { recordName } from './parking-cache.ts';
import type { Parking } from './parking.ts';
import type { FailedRecord, ParkingStatus } from './port.ts';

/** The most keys for which one round asks for a redrive. */
const MAX_KEYS = 200;
/**
 * An event of a foreign type waits for this many rounds in which no record leaves the lot. Rounds are counted, and not time,
 * since the process that reads the event must get its chance after an outage too.
 */
const PATIENCE_ROUNDS = 30;

/** What the type of a key's oldest record means to this process. */
interface Judged {
  name: string;
  isReadable: boolean;
  /** Set if this process does not know the type at all. */
  foreignType?: string | undefined;
}

/**
 * Asks for the redrives that need no person. Each process tries each parked record once, if it can read it and has not failed
 * on it. So the next release takes up what an older one could not read, and what a bug has parked.
 */
export class TakeUp {
  readonly #parking: Parking;
  readonly #logger: Logger;
  readonly #judged = new Map<string, Judged>();
  #stalled = { rounds: 0, departed: 0 };

  constructor(parking: Parking, logger: Logger) {
    this.#parking = parking;
    this.#logger = logger;
  }

  /** @returns whether a redrive was asked for. */
  async round({ failed = [], departed }: ParkingStatus): Promise<boolean> {
    const { lot, group } = this.#parking;
    const keys = new Set(failed.map(({ key }) => key));
    for (const key of this.#judged.keys()) if (!keys.has(key)) this.#judged.delete(key);
    const awaited = new Set<string>();
    let asked = 0;
    for (const record of failed) {
      const next = this.#decide(record, await this.#judge(record));
      if (typeof next === 'object') awaited.add(next.awaitsReaderOf);
      if (next !== 'redrive') continue;
      await lot.redrive(group, record.key, SYSTEM);
      if ((asked += 1) === MAX_KEYS) break;
    }
    await this.#giveUpOn([...awaited], departed);
    return asked > 0;
  }

  #decide(record: FailedRecord, { isReadable, foreignType }: Judged): 'redrive' | 'leave' | { awaitsReaderOf: string } {
    if (isReadable) return this.#parking.hasFailedOn(record) ? 'leave' : 'redrive';
    // With any other code, a process that reads the type has failed on the record, which then must not be skipped.
    if (foreignType === undefined || record.code !== 'message-type-unknown') return 'leave';
    return this.#parking.isReadByGroup(foreignType) ? { awaitsReaderOf: foreignType } : 'redrive';
  }

  async #judge(record: FailedRecord): Promise<Judged> {
    const { lot, group, types } = this.#parking;
    const [name, known] = [recordName(record), this.#judged.get(record.key)];
    if (known?.name === name) return known;
    if (!types) return { name, isReadable: true };
    const found = await lot.find(group, record.id);
    if (!found) return { name, isReadable: false };
    const { type } = found.envelope;
    const judged = { name, isReadable: types.canRead(type), foreignType: types.foreignTypeOf(type) };
    this.#judged.set(record.key, judged);
    return judged;
  }

  /** Stops waiting for a release that has been taken back. The events that only it has read are then skipped. */
  async #giveUpOn(types: string[], departed: number): Promise<void> {
    const { lot, group } = this.#parking;
    const isStalled = types.length > 0 && departed === this.#stalled.departed;
    this.#stalled = { rounds: isStalled ? this.#stalled.rounds + 1 : 0, departed };
    if (this.#stalled.rounds < PATIENCE_ROUNDS) return;
    await lot.changeReads?.(group, { remove: types });
    this.#stalled.rounds = 0;
    this.#logger.warn({ group, types }, 'no process reads these types of events any more, so the group skips them');
  }
}
