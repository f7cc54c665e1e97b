import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeFailures, type Answer } from '../../../test/bed/client.ts';
import { judgeLedger, report } from '../../../test/bed/experiment.ts';
import { startLoad } from '../../../test/bed/load.ts';
import { readNumber } from '../../../test/bed/settings.ts';
import { startCpuWatch } from '../../harness/cpu-watch.ts';
import { longestPause } from '../cloudnative-pg/failover.ts';
import { seconds } from '../cloudnative-pg/stage.ts';
import type { Stage } from '../own-system/scenes.ts';

const LOAD = readNumber('LOAD', 1);
const RECOVERED_WITHIN_MS = 600_000;

interface Goals {
  /** Whether the fault is planned work, which may fail no request. */
  isPlanned: boolean;
  /** The longest time without an outcome. */
  pauseMs: number;
}

/**
 * Plays a fault while guests book rooms and wait for the outcomes. Each request is sent once, and each booking must be confirmed.
 * @returns when the longest pause of the outcomes began and ended, in epoch milliseconds
 */
export async function measure({ client, hotel }: Stage, name: string, goals: Goals, play: () => Promise<unknown>) {
  const [accepted, confirmed]: [string[], Answer[]] = [[], []];
  const [sent, failed, idleSince] = [client.requests, client.failures.length, startCpuWatch()];
  const stopLoad = startLoad({ perSecond: LOAD }, async () => {
    const stay = { bookingId: randomUUID(), roomId: randomUUID(), card: 'visa' };
    if (!(await client.send('/rooms', { roomId: stay.roomId })).ok) return;
    const answer = await client.send('/bookings', stay, { headers: { prefer: 'wait=30' } });
    if (answer.ok) accepted.push(stay.bookingId);
    if (answer.status === 200) confirmed.push(answer);
  });
  const untilConfirmed = async () => {
    const since = performance.now();
    while (!confirmed.some(({ sentAt }) => sentAt > since + 5_000) && performance.now() < since + RECOVERED_WITHIN_MS)
      await sleep(500);
  };
  await sleep(5_000).then(play).then(untilConfirmed).finally(stopLoad);
  const [pause, idle, failures] = [longestPause(confirmed), idleSince(), client.failures.slice(failed)];
  const requests = `${failures.length} of ${client.requests - sent} requests failed`;
  report(name, {
    holds: pause.until - pause.from <= goals.pauseMs && !(goals.isPlanned && failures.length > 0),
    says: `no outcome for ${seconds(pause.until - pause.from)}; ${requests}; ${idle} % of the CPU idle`,
  });
  if (failures.length > 0) console.log(describeFailures(failures));
  report('  the ledger', await judgeLedger(hotel, accepted));
  const { items } = await client.call<{ items: unknown[] }>('/bookings?status=cancelled');
  report('  cancelled', { holds: items.length === 0, says: `${items.length} of ${accepted.length} bookings` });
  return pause;
}
