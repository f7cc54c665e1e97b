import { isDeepStrictEqual } from 'node:util';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { postgresStore } from '@tradewind/upkeep/ledger/postgres/store.ts';
import type { Client } from '../../test/bed/client.ts';
import type { Verdict } from '../../test/bed/experiment.ts';
import type { Guests } from '../../test/bed/guests.ts';
import { readLog, type LogPage } from '../harness/read-log.ts';

/** How long a reminder waits. The hotel's own timers fire only if an answer is late. */
export const REMINDER_MS = 15_000;

/** The longest time in which no booking was accepted, by `performance.now()`. */
interface Pause {
  from: number;
  to: number;
}

const MAX_PAUSE_MS = 10_000;
const RETRIES = 1_000;

export function findPause({ bookings }: Guests, since: number): Pause {
  const times = [...bookings.values()].map(({ at }) => at).filter((at) => at >= since);
  const gaps = times.sort((a, b) => a - b).map((to, at) => ({ from: times[at - 1] ?? since, to }));
  return gaps.reduce((longest, each) => (each.to - each.from > longest.to - longest.from ? each : longest));
}

export function judgePause({ from, to }: Pause): Verdict {
  return { holds: to - from <= MAX_PAUSE_MS, says: `${((to - from) / 1_000).toFixed(1)} s` };
}

/** Repeats the first bookings, and the last before the pause. */
export async function judgeRetries({ bookings, client }: Guests, pause: Pause): Promise<Verdict> {
  const before = [...bookings.values()].filter(({ at }) => at <= pause.from);
  const chosen = [...new Set([...before.slice(0, RETRIES / 2), ...before.slice(-RETRIES / 2)])];
  let same = 0;
  await forEachConcurrently(chosen, 8, async (first) => {
    const { status, body, headers } = await client.send('/bookings', first.stay, { key: first.stay.bookingId });
    if (status === first.status && isDeepStrictEqual(body, first.body) && headers['idempotent-replay']) same += 1;
  });
  return { holds: same === chosen.length, says: `${same} of ${chosen.length}` };
}

export async function judgeTimers(url: string, reminders: string[], pause: Pause): Promise<Verdict> {
  const spans = new Map<string, { set: number; fired?: number }>();
  for await (const row of postgresStore(url).read()) {
    if (row.type !== 'event' || !reminders.includes(row.envelope.correlationid)) continue;
    const { correlationid: id, time, type } = row.envelope;
    const at = Date.parse(time) - performance.timeOrigin;
    const { set = at, fired } = spans.get(id) ?? {};
    spans.set(id, { set, fired: fired ?? (type.includes('saga-ended') ? at : undefined) });
  }
  const across = [...spans.values()].filter(({ set }) => set <= pause.from && set + REMINDER_MS > pause.to);
  const lateMs = across.map(({ set, fired = Infinity }) => Math.round(fired - set - REMINDER_MS));
  const unfired = reminders.filter((id) => spans.get(id)?.fired === undefined).length;
  return {
    says: `${across.length} such timers, ${Math.min(...lateMs)} to ${Math.max(...lateMs)} ms after they were due; ${unfired} of all ${reminders.length} did not fire`,
    holds: across.length > 0 && unfired === 0 && Math.min(...lateMs) > -100,
  };
}

export async function judgeCursor(client: Client, before: LogPage): Promise<Verdict> {
  const [after, whole] = [await readLog(client, 'bookings', before.nextCursor), await readLog(client, 'bookings')];
  const idsOf = (...pages: LogPage[]) => pages.flatMap(({ events }) => events.map(({ id }) => id)).sort();
  const says = `${before.events.length} events before, ${after.events.length} after, ${whole.events.length} in all`;
  return { holds: isDeepStrictEqual(idsOf(before, after), idsOf(whole)), says };
}
