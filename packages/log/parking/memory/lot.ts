import type { Clock } from '@tradewind/chassis/clock.ts';
import {
  WAITS_BEHIND,
  waitsBehind,
  parkingErrors,
  type ParkRequest,
  type ParkedRecord,
  type ParkingLot,
  type RecordLocation,
  type ParkingStatus,
} from '../port.ts';

/** The data of the in-memory parking lot, which survives a simulated crash. */
export class DurableParkingLot {
  readonly groups = new Map<string, DurableParkingGroup>();
  ids = 0;

  group(name: string): DurableParkingGroup {
    const group = this.groups.get(name) ?? new DurableParkingGroup();
    this.groups.set(name, group);
    return group;
  }
}

interface ParkedKey {
  wanted: boolean;
  redrivenBy?: ParkedRecord['redrivenBy'];
  holder?: string;
  heldUntil: number;
}

class DurableParkingGroup {
  /** The records by id, in the order of parking. */
  readonly records = new Map<string, ParkedRecord>();
  /** The keys that have parked records. */
  readonly keys = new Map<string, ParkedKey>();
  departed = 0;
  readonly reads = new Set<string>();

  at({ topic, partition, offset }: RecordLocation): ParkedRecord | undefined {
    return [...this.records.values()].find(
      (each) => each.topic === topic && each.partition === partition && each.offset === offset,
    );
  }

  parked(key?: string): ParkedRecord[] {
    return [...this.records.values()].filter(
      (each) => each.state === 'parked' && (key === undefined || each.key === key),
    );
  }

  release(key: string): void {
    if (this.parked(key).length === 0) this.keys.delete(key);
  }
}

/** Creates a parking lot in memory. Every operation is atomic; claims expire by the given clock. */
export function memoryParkingLot({
  clock,
  durable = new DurableParkingLot(),
}: {
  clock: Clock;
  durable?: DurableParkingLot;
}): Required<ParkingLot> {
  return {
    standing: async (name) => standing(durable.group(name)),
    async park(name, arrival) {
      const group = durable.group(name);
      const known = group.at(arrival.record);
      if (known) return known.state;
      if (!arrival.failure && !group.keys.has(arrival.key)) return 'free';
      if (!group.keys.has(arrival.key)) group.keys.set(arrival.key, { wanted: false, heldUntil: 0 });
      const id = String((durable.ids += 1));
      group.records.set(id, parked(id, arrival));
      return 'parked';
    },
    async redrive(name, key, redrivenBy) {
      const group = durable.group(name);
      for (const [each, entry] of group.keys)
        if (key === undefined || key === each) Object.assign(entry, { wanted: true, redrivenBy });
      return group.parked(key).length;
    },
    async claim(name, holder, { ttlMs, limit }) {
      const now = clock.now();
      const group = durable.group(name);
      const free = [...group.keys]
        .filter(([, key]) => key.wanted && (key.holder === undefined || key.holder === holder || key.heldUntil <= now))
        .slice(0, limit);
      for (const [, key] of free) Object.assign(key, { holder, heldUntil: now + ttlMs });
      return free.flatMap(([key, { redrivenBy }]) => {
        const [first] = group.parked(key);
        return first ? [structuredClone({ ...first, ...(redrivenBy && { redrivenBy }) })] : [];
      });
    },
    async markHandled(name, id) {
      const group = durable.group(name);
      const record = group.records.get(id);
      if (record?.state !== 'parked') return;
      group.records.delete(id);
      group.departed += 1;
      group.release(record.key);
    },
    async fail(name, id, failure) {
      const group = durable.group(name);
      const record = group.records.get(id);
      if (record?.state !== 'parked') return;
      Object.assign(record, failure, { firstAt: record.attempts === 0 ? failure.firstAt : record.firstAt });
      group.keys.set(record.key, { wanted: false, heldUntil: 0 });
    },
    async drop(name, id, dropped) {
      const group = durable.group(name);
      const record = group.records.get(id);
      if (record?.state !== 'parked')
        throw parkingErrors.error('parked-unknown', `no record is parked as ${id} in ${name}`);
      Object.assign(record, { state: 'dropped', dropped });
      group.release(record.key);
      return structuredClone(record);
    },
    list: async (name, { key, state, limit }) =>
      structuredClone(
        [...durable.group(name).records.values()]
          .filter((each) => (key === undefined || each.key === key) && (state === undefined || each.state === state))
          .slice(0, limit),
      ),
    find: async (name, id) => structuredClone(durable.group(name).records.get(id)),
    aside: async (name) =>
      [...durable.group(name).records.values()].map((each) => ({ ...placeOf(each), key: each.key, state: each.state })),
    async relocate(name, id, { partition, offset }) {
      Object.assign(durable.group(name).records.get(id) ?? {}, { partition, offset });
    },
    async changeReads(name, { add = [], remove = [] }) {
      const { reads } = durable.group(name);
      for (const type of add) reads.add(type);
      for (const type of remove) reads.delete(type);
    },
    close: async () => undefined,
  };
}

function standing(group: DurableParkingGroup): ParkingStatus {
  return {
    keys: [...group.keys.keys()],
    dropped: [...group.records.values()].filter((each) => each.state === 'dropped').map(placeOf),
    records: group.parked().length,
    wanted: [...group.keys.values()].some((key) => key.wanted),
    departed: group.departed,
    reads: [...group.reads],
    failed: [...group.keys].flatMap(([key, { wanted }]) => {
      const [oldest] = wanted ? [] : group.parked(key);
      return oldest && oldest.code !== WAITS_BEHIND
        ? [{ ...placeOf(oldest), id: oldest.id, key, code: oldest.code }]
        : [];
    }),
  };
}

function parked(
  id: string,
  { record: { topic, partition, offset, envelope, at: takenAt }, key, failure, at }: ParkRequest,
): ParkedRecord {
  const { code, reason, attempts, firstAt, lastAt } = failure ?? waitsBehind(at);
  return structuredClone({
    id,
    key,
    topic,
    partition,
    offset,
    envelope,
    takenAt,
    state: 'parked',
    code,
    reason,
    attempts,
    firstAt,
    lastAt,
  });
}

function placeOf({ topic, partition, offset }: RecordLocation): RecordLocation {
  return { topic, partition, offset };
}
