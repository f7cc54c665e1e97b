import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import { report } from '../../../test/bed/experiment.ts';
import { podsByUid, replacedSince } from '../harness/pods.ts';
import { backUp } from '../harness/restore-site.ts';
import { untilAnswered } from '../own-system/scenes.ts';
import type { Stage } from './stage.ts';

/** The backup lacks the parcels of this time. */
const LOST_MS = 15_000;

/** Restores billing's database, and recovers it from billing's folder while shipping takes parcels. */
export async function restoreBilling({ cluster, billing, client, senders }: Stage): Promise<void> {
  const restore = await backUp(cluster, ['billing']);
  await sleep(LOST_MS);
  const troubles = () => client.retried.length + client.failures.length;
  const [before, troubled, accepted] = [await podsByUid(cluster), troubles(), senders.expected.size];
  await restore();
  await senders.send('in-restore');
  const begun = performance.now();
  const { extent, held, databases } = JSON.parse(await billing.tradewind('recover', '--json')) as SystemReport;
  const seconds = Math.round((performance.now() - begun) / 1_000);
  const [failed, meanwhile] = [troubles() - troubled, senders.expected.size - accepted];
  await untilAnswered(client, '/invoices/in-restore', /confirmed/);
  const events = databases[0]?.recovered.events ?? 0;
  const restarted = await replacedSince(cluster, before);
  report('billing is restored, and recovered by its own release', {
    holds: extent === 'short' && held.join() === 'billing' && events > 0 && failed + restarted.length === 0,
    says: `${events} events in ${seconds} s; ${failed} of ${meanwhile} requests to shipping failed or were repeated; restarts: ${restarted.join(', ') || 'none'}`,
  });
}
