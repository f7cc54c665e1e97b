import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { ParkRequest } from '@tradewind/log/parking/port.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PoisonRecordFault } from '../plan/faults.ts';

type Aim = Pick<PoisonRecordFault, 'group' | 'of' | 'as'>;

interface ActivePoison extends Aim {
  service: string;
  /** Called with the machine that reads the first such record. */
  onRead: ((machine: string, hit: Aim) => void) | undefined;
}

/** The message of the error that a poison of the kind `bug` throws. */
export const PLANTED_BUG = 'the simulation plays a bug that hits this saga';
/** Added to a type's version, it makes one that no schema knows. */
const FUTURE_VERSION = '99';

/** The sagas and aggregates whose records a service cannot handle at the moment. */
export class PoisonRecords {
  readonly #services: readonly DeclaredService[];
  readonly #now = new Set<ActivePoison>();
  /** Each a service and a correlation id. */
  readonly #ever = new Set<string>();
  /** Each a group and a key that it parked with good reason. */
  readonly #parked = new Set<string>();

  constructor(services: readonly DeclaredService[]) {
    this.#services = services;
  }

  /** @returns a function that ends it, as an upgrade of the service does. */
  begin(service: string, { group, of, as }: Aim, onRead: ActivePoison['onRead']): () => void {
    const poison = { service, group, of, as, onRead };
    this.#now.add(poison);
    if (typeof of === 'string') this.#ever.add(`${service} ${of}`);
    return () => void this.#now.delete(poison);
  }

  clear(): void {
    this.#now.clear();
  }

  /** A group may park only what was poison at some time, and what has the same key as that. */
  mayPark(service: string, group: string, { key, record: { envelope } }: ParkRequest): boolean {
    if (this.#ever.has(`${service} ${envelope.correlationid}`)) this.#parked.add(`${group} ${key}`);
    return this.#parked.has(`${group} ${key}`);
  }

  /** A record of the log or of a parking lot, as the service reads it on a machine. */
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
    }
    const isNewer = hits.some(({ as }) => as !== 'bug');
    return { ...holder, envelope: { ...envelope, type: isNewer ? `${type}${FUTURE_VERSION}` : type } };
  }

  /** @param group of a saga: its service, a dot and its name. */
  hasBug(group: string, stream: string): boolean {
    const isOf = ({ of }: Aim) => typeof of === 'string' && stream === `${group.slice(group.indexOf('.') + 1)}-${of}`;
    return [...this.#now].some((each) => each.as === 'bug' && each.group === group && isOf(each));
  }

  /** A poison that waits for its nth record takes its aim here. Only records that the service cares for count. */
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
