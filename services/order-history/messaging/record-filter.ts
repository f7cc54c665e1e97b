import { decodeEventName } from '@tradewind/contracts/codec.ts';
import { recordName } from '@tradewind/log/parking/parking-cache.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { isUnreadable } from '@tradewind/log/unreadable.ts';
import { decodeOrderEvents, type RecordedEvent } from '../domain/recorded-event.ts';
import { streamKindByEvent } from '../domain/order-stream.ts';

/** Chooses the events to fold from consecutive records of a partition. */
export type RecordFilter = (records: LogRecord[]) => Promise<RecordedEvent[]> | RecordedEvent[];

export const acceptAll: RecordFilter = (records) => decodeOrderEvents(records.map(({ envelope }) => envelope));

/** Creates a filter that skips dropped records, and records that must wait behind a parked record of the same order. */
export function createParkingFilter(parking: Parking): RecordFilter {
  return async (records) => {
    if (parking.canHandleAll(records)) return acceptAll(records);
    const kept: LogRecord[] = [];
    for (const record of records.filter(concernsOrder)) if (!(await parking.skipOrPark(record))) kept.push(record);
    return acceptAll(kept);
  };
}

/**
 * Creates a filter that skips all records in the parking lot. That is enough for a rebuild, which reads only offsets
 * that the live consumer has passed: every record that had to wait is in the lot by then.
 */
export function createSetAsideFilter(lot: Pick<ParkingLot, 'aside'>, group: string): RecordFilter {
  return async (records) => {
    const aside = new Set((await lot.aside(group)).map(recordName));
    return acceptAll(records.filter((record) => !aside.has(recordName(record))));
  };
}

/** Whether a record may concern an order. An unreadable record may concern any. */
function concernsOrder({ envelope }: LogRecord): boolean {
  if (isUnreadable({ envelope })) return true;
  const name = decodeEventName(envelope);
  return name !== undefined && streamKindByEvent[name] !== 'none';
}
