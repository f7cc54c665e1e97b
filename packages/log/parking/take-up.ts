import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import { recordName } from './parking-cache.ts';
import type { Parking } from './parking.ts';
import { AWAITS_PERSON, type FailedRecord, type ParkingStatus } from './port.ts';

/** The most keys for which one round asks for a redrive. */
const MAX_KEYS = 200;
/**
 * An event of a type that this process does not read waits for this many rounds in which no record leaves the lot. Rounds are counted, and not time,
 * since the process that reads the event must get its chance after an outage too.
 */
const MAX_STALLED_ROUNDS = 30;

/**
 * What becomes of a parked event once no process reads its type. With `skip` its handler gets it, and must ignore it. With
 * `drop` it stays on record, so that the ledger names it.
 */
export type Unread = 'skip' | 'drop';

interface Options extends Pick<ServiceRuntime, 'clock' | 'logger'> {
  unread: Unread;
}

/** What the type of a key's oldest record means to this process. */
interface Judged {
  name: string;
  isReadable: boolean;
  /** Set if this process reads no version of the type. */
  unreadType?: string | undefined;
}

/**
 * Asks for the redrives that need no person. Each process tries each parked record once, if it can read it and has not failed
 * on it. So the next release takes up what an older one could not read, and what a bug has parked.
 */
export class TakeUp {
  readonly #parking: Parking;
  readonly #options: Options;
  readonly #judged = new Map<string, Judged>();
  /** The types for whose reader this process has waited in vain, until the group reads them again. */
  readonly #givenUp = new Set<string>();
  #stalled = { rounds: 0, departed: 0 };

  constructor(parking: Parking, options: Options) {
    this.#parking = parking;
    this.#options = options;
  }

  /** @returns whether a redrive was asked for. */
  async round({ failed = [], reads = [], departed }: ParkingStatus): Promise<boolean> {
    const { lot, group } = this.#parking;
    this.#forget(failed, reads);
    const awaited = new Set<string>();
    let asked = 0;
    for (const record of failed) {
      const next = this.#decide(record, await this.#judge(record));
      if (typeof next === 'object') awaited.add(next.awaitsReaderOf);
      if (typeof next === 'object' || next === 'leave') continue;
      if (next === 'drop') await this.#drop(record);
      await lot.redrive(group, record.key, SYSTEM);
      if ((asked += 1) === MAX_KEYS) break;
    }
    await this.#giveUpOn([...awaited], departed);
    return asked > 0;
  }

  #forget(failed: FailedRecord[], reads: string[]): void {
    for (const type of reads) this.#givenUp.delete(type);
    const keys = new Set(failed.map(({ key }) => key));
    for (const key of this.#judged.keys()) if (!keys.has(key)) this.#judged.delete(key);
  }

  #decide(
    record: FailedRecord,
    { isReadable, unreadType }: Judged,
  ): 'redrive' | 'leave' | Unread | { awaitsReaderOf: string } {
    if (record.code === AWAITS_PERSON) return 'leave';
    if (isReadable) return this.#parking.hasFailedOn(record) ? 'leave' : 'redrive';
    // With any other code, a process that reads the type has failed on the record, which then must not be skipped.
    if (unreadType === undefined || record.code !== 'message-type-unknown') return 'leave';
    return this.#givenUp.has(unreadType) ? this.#options.unread : { awaitsReaderOf: unreadType };
  }

  async #judge(record: FailedRecord): Promise<Judged> {
    const { lot, group, types } = this.#parking;
    const [name, known] = [recordName(record), this.#judged.get(record.key)];
    if (known?.name === name) return known;
    if (!types) return { name, isReadable: true };
    const found = await lot.find(group, record.id);
    if (!found) return { name, isReadable: false };
    const { type } = found.envelope;
    const judged = { name, isReadable: types.canRead(type), unreadType: types.unreadTypeOf(found) };
    this.#judged.set(record.key, judged);
    return judged;
  }

  async #drop({ id, key }: FailedRecord): Promise<void> {
    const [{ lot, group }, { clock, logger }] = [this.#parking, this.#options];
    const reason = 'the release that reads this type of event no longer runs';
    const { envelope } = await lot.drop(group, id, { by: 'system', reason, at: clock.now() });
    logger.warn({ group, key, type: envelope.type }, `a parked record is dropped: ${reason}`);
  }

  /** Stops waiting for a release that has been taken back. */
  async #giveUpOn(types: string[], departed: number): Promise<void> {
    const { lot, group } = this.#parking;
    const isStalled = types.length > 0 && departed === this.#stalled.departed;
    this.#stalled = { rounds: isStalled ? this.#stalled.rounds + 1 : 0, departed };
    if (this.#stalled.rounds < MAX_STALLED_ROUNDS) return;
    await lot.changeReads?.(group, { remove: types });
    for (const type of types) this.#givenUp.add(type);
    this.#stalled.rounds = 0;
    this.#options.logger.warn(
      { group, types },
      'no process reads these types of events any more, so the group skips them',
    );
  }
}
