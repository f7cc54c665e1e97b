import { createLocalLoad } from '@tradewind/shop/load/load-run.ts';
import { Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { RETRY_WINDOW_MS } from '../harness/compose-test-bed.ts';
import { faultTargetsOf } from '../harness/faults.ts';
import type { LocalTestBed } from '../harness/test-bed.ts';
import { createHotelPlan, hotelApi } from './load.ts';
import { readBookings } from './stored-bookings.ts';

/**
 * Installs the hotel from the tarball, outside of the checkout, and deploys it to compose by the installed command.
 * @param name prefix for containers and folder.
 * @param seed decides what clients do
 */
export async function openHotelTestBed(name: string, seed = 1): Promise<LocalTestBed> {
  const bed = new Bed(name);
  bed.isKept = process.env.E2E_LOGS === '1';
  try {
    const project = await installProject(bed, { example: 'hotel' });
    const system = await launch(project, 'compose');
    const token = await project.tradewind('token', '--role', 'operator', '--ttl', '24h');
    const access = { origin: () => system.origin(), token: () => Promise.resolve(token), persist: RETRY_WINDOW_MS };
    const testBed: LocalTestBed = {
      targets: faultTargetsOf(system),
      acknowledged: [],
      bed,
      createLoad: (run, perSecond) =>
        createLocalLoad({ ...access, api: hotelApi, plan: createHotelPlan(seed, run), run, perSecond }),
      checkLedger: () => project.checkLedger(testBed.acknowledged, '0s'),
      findOrders: (run) => readBookings(system.databaseUrl('bookings'), `${run}-`),
      countTimedOut: async () => (await readBookings(system.databaseUrl('bookings'))).timedOut,
      describePending: async () => `${system.launched.err}\n${await project.judge('status').catch(String)}`,
    };
    return testBed;
  } catch (error) {
    await bed.close().catch(() => undefined);
    throw error;
  }
}
