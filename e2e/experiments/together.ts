import { setTimeout as sleep } from 'node:timers/promises';
import { describeFailures } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { Guests } from '../../test/bed/guests.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import { edit } from '../../test/planted-bugs/releases.ts';

// Rolls out a release for which no order of services is safe. Under `serve` it needs none.

const SECOND_VERSION = 'versions(hold).next(hold.extend({ note: z.string().optional() }), (old) => old)';
const PATCHES = [
  { find: '{ contract, z }', replace: '{ contract, versions, z }' },
  { find: 'Hold: hold', replace: `Hold: ${SECOND_VERSION}` },
  { find: 'Held: hold', replace: `Held: ${SECOND_VERSION}` },
].map((patch) => ({ file: 'contracts.ts', ...patch }));

await experiment(async (bed) => {
  const hotel = await installProject(bed, { example: 'hotel' });
  await hotel.tradewind('contracts', 'record');
  const system = await launch(hotel, 'serve', { processes: 2 });
  const client = await system.connect();
  const guests = new Guests(client);
  const stopLoad = startLoad({ perSecond: 10 }, guests.visit);
  edit(hotel.folder, PATCHES);
  const apart = await hotel.judge('contracts', 'check');
  report('one by one', { holds: apart.includes('No order of deployment is safe'), says: 'no order is safe' });
  const together = await hotel.judge('contracts', 'check', '--together');
  report('together', { holds: together.includes('The contracts are compatible'), says: 'compatible' });
  await system.roll();
  await sleep(3_000);
  await stopLoad();
  report('failed requests', { holds: client.failures.length === 0, says: describeFailures(client.failures) });
  report('ledger', await judgeLedger(hotel, guests.bookings.keys()));
  for (const lot of ['parked', 'dead-letters']) {
    const says = await hotel.judge(lot, 'list');
    report(lot, { holds: /^(Nothing|No |There is no )/.test(says), says });
  }
});
