import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { ParkRequest } from '@tradewind/log/parking/port.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PoisonRecordFault } from '../plan/faults.ts';

type Aim = Pick<PoisonRecordFault, 'group' | 'of' | 'as'>;

interface ActivePoison extends Aim {
  service: string;
  /** Ids of the records that the fault has hit. */
  records: Set<string>;
  /** Called with the machine that reads the first poisoned record. */
  onRead: ((machine: string, hit: Aim) => void) | undefined;
}

/** The message of the error that a poison of the kind `bug` throws. */
export const PLANTED_BUG = 'the simulation plays a bug that hits this saga';
/** Appending this to the version in a message type gives a version that no schema knows. */
const FUTURE_VERSION = '99';

/** Tracks the sagas and aggregates whose records a service cannot handle at the moment. */
export class PoisonRecords {
  readonly #services: readonly DeclaredService[];
  readonly #now = new Set<ActivePoison>();
  /** Everything that was ever poisoned, as pairs of service and correlation id. */
  readonly #ever = new Set<string>();
  /** The keys that were parked legitimately, as pairs of consumer group and key. */
  readonly #parked = new Set<string>();
  #afterBatch: (() => void)[] = [];

  constructor(services: readonly DeclaredService[]) {
    this.#services = services;
  }

  /**
   * Starts poisoning records.
   * @returns a function that ends it, as an upgrade of the service does.
   */
  begin(service: string, { group, of, as }: Aim, onRead: ActivePoison['onRead']): () => void {
    const poison = { service, group, of, as, onRead, records: new Set<string>() };
    this.#now.add(poison);
    if (typeof of === 'string') this.#ever.add(`${service} ${of}`);
    return () => void this.#now.delete(poison);
  }

  clear(): void {
    this.#now.clear();
  }

  /** Whether a group may park a record: only if it was poisoned at some time, or has the same key as one that was. */
  mayPark(service: string, group: string, { key, record: { envelope } }: ParkRequest): boolean {
    if (this.#ever.has(`${service} ${envelope.correlationid}`)) this.#parked.add(`${group} ${key}`);
    return this.#parked.has(`${group} ${key}`);
  }

  /** Returns a record of the log or of a parking lot as the service sees it, which may be poisoned. */
  read<Holder extends { envelope: Envelope }>(service: string, machine: string, holder: Holder): Holder {
    if (this.#ever.size + this.#now.size === 0) return holder;
    const { envelope } = holder;
    const type = envelope.type.endsWith(FUTURE_VERSION)
      ? envelope.type.slice(0, -FUTURE_VERSION.length)
      : envelope.type;
    const hits = [...this.#now].filter((each) => each.service === service && this.#hits(each, envelope));
    for (const poison of hits) {
      poison.onRead?.(machine, { group: poison.group, of: poison.of, as: poison.as });
      poison.onRead = undefined;
      poison.records.add(envelope.id);
    }
    const isNewer = hits.some(({ as }) => as !== 'bug');
    return { ...holder, envelope: { ...envelope, type: isNewer ? `${type}${FUTURE_VERSION}` : type } };
  }

  /** Runs `task` once the batch that is being read now has been handled, its poisoned records parked. */
  afterBatch(task: () => void): void {
    this.#afterBatch.push(task);
  }

  /** Hands a batch to `consume` as the service sees it. */
  consume<Holder extends { envelope: Envelope }>(
    { service, machine, batch }: { service: string; machine: string; batch: Holder[] },
    consume: (batch: Holder[]) => Promise<void>,
  ): Promise<void> {
    this.#afterBatch = [];
    const seen = batch.map((each) => this.read(service, machine, each));
    const tasks = this.#afterBatch.splice(0);
    return tasks.length === 0 ? consume(seen) : consume(seen).then(() => tasks.forEach((task) => task()));
  }

  /** Whether a bug hits a write to the stream of a saga. @param causes ids of the messages that led to the write. */
  hasBug(stream: string, causes: string[]): boolean {
    return [...this.#now].some(
      ({ as, group, of, records }) =>
        as === 'bug' &&
        stream === `${group.slice(group.indexOf('.') + 1)}-${of}` &&
        causes.some((id) => records.has(id)),
    );
  }

  /**
   * Whether a poison-record fault applies to a record. A fault that is aimed at the nth record picks its target here,
   * counting only records of types that the service reads.
   */
  #hits(poison: ActivePoison, envelope: Envelope): boolean {
    const { type } = parseWireType(envelope.type);
    if (typeof poison.of === 'number') {
      const reads = this.#services.find(({ name }) => name === poison.service)?.needs.reads ?? [];
      if (!reads.some(({ definition }) => definition.type === type) || (poison.of -= 1) > 0) return false;
      Object.assign(poison, { of: envelope.correlationid, as: poison.as === 'bug' ? 'bug' : type });
      this.#ever.add(`${poison.service} ${envelope.correlationid}`);
    }
    return poison.of === envelope.correlationid && (poison.as === 'bug' || poison.as === type);
  }
}
