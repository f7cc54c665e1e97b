import type { StoredOrders } from '@tradewind/shop/load/attempts.ts';
import { postgresStore } from '@tradewind/upkeep/ledger/postgres/store.ts';
import type { Verdict } from '../../test/bed/experiment.ts';
import type { Guests } from '../../test/bed/guests.ts';

/**
 * Reads from the event store how often each booking was requested and charged, and how many timed out.
 * @param prefix of the ids of the bookings that count
 */
export async function readBookings(url: string, prefix = ''): Promise<StoredOrders & { timedOut: number }> {
  const counts = { placed: new Map<string, number>(), charged: new Map<string, number>() };
  const timedOut = new Set<string>();
  const byType = new Map([
    ['tradewind.bookings.requested.v1', counts.placed],
    ['tradewind.bookings.charged.v1', counts.charged],
  ]);
  for await (const row of postgresStore(url).read()) {
    if (row.type !== 'event' || !row.envelope.correlationid.startsWith(prefix)) continue;
    const { type, correlationid: id, data } = row.envelope;
    const times = byType.get(type);
    times?.set(id, (times.get(id) ?? 0) + 1);
    if ((data as { reason?: string }).reason === 'step-timed-out') timedOut.add(id);
  }
  return { ...counts, timedOut: timedOut.size };
}

/** Asks the event store whether each accepted booking exists, and none was requested or charged twice. */
export async function judgeBookings(url: string, { bookings }: Guests): Promise<Verdict> {
  const { placed, charged, timedOut } = await readBookings(url, 'booking-');
  const lost = [...bookings.keys()].filter((id) => !placed.has(id)).length;
  const doubled = [...placed.values(), ...charged.values()].filter((times) => times > 1).length;
  const says = `${bookings.size} accepted, ${lost} lost, ${doubled} doubled, ${timedOut} timed out`;
  return { holds: lost + doubled === 0, says };
}
