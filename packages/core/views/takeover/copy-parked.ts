import { WAITS_BEHIND, type ParkedRecord, type ParkingLot } from '@tradewind/log/parking/port.ts';
import { parkingKey } from '../consumer/fold-or-park.ts';
import { clearParked } from '../rebuild/build.ts';

/**
 * Parks the records of another group for a view's group, under the view's keys. Dropped ones are dropped there too. A
 * record that only waited behind one of another key is redriven.
 */
export async function copyParked(lot: ParkingLot, group: string, records: ParkedRecord[]): Promise<void> {
  await clearParked(lot, group);
  const firstCodes = new Map<string, string>();
  for (const { topic, partition, offset, envelope, takenAt, dropped, ...failure } of records) {
    const record = { topic, partition, offset, envelope, key: envelope.partitionkey ?? failure.key, at: takenAt };
    const key = parkingKey(record).replaceAll('\0', '\uFFFD');
    const state = await lot.park(group, { record, key, failure, at: failure.lastAt });
    if (state !== 'parked') continue;
    if (!dropped) {
      firstCodes.set(key, firstCodes.get(key) ?? failure.code);
      continue;
    }
    const parked = await lot.list(group, { key, state: 'parked', limit: records.length });
    await lot.drop(group, parked.at(-1)?.id ?? '', dropped);
  }
  for (const [key, code] of firstCodes) if (code === WAITS_BEHIND) await lot.redrive(group, key);
}
