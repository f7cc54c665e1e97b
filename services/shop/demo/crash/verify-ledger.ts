import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { shop } from '../../loaded.ts';

const SETTLE_WITHIN_MS = 180_000;

/**
 * Asks the ledger of a platform that runs in another process, until everything is settled.
 * @param acknowledged every order that a client was told was accepted.
 * @returns whether it holds and nothing is left in flight.
 */
export async function verifyLedger(
  folder: string,
  acknowledged: Set<string>,
  say: (line: string) => void,
): Promise<boolean> {
  const announced = readAnnouncement(folder);
  if (!announced) throw new Error(`no platform is running on ${folder}`);
  const ledger = await openLedger(shop, announced);
  try {
    const verdict = await waitUntilSettled(() => ledger.check(() => acknowledged), { clock, waitMs: SETTLE_WITHIN_MS });
    say(formatCheckResult(verdict));
    return verdict.holds && verdict.inFlight === 0;
  } finally {
    await ledger.close();
  }
}
