import { DBOS } from '@dbos-inc/dbos-sdk';
import { launchDbos, step } from '../dbos/launch.ts';
import { openHotel, type Stay } from './peer.ts';

/** The hotel on DBOS in this process, with the data folder given as argument. */
const hotel = await openHotel(process.argv[2] ?? '');
const saga = DBOS.registerWorkflow((stay: Stay) => hotel.saga(stay, step), { name: 'booking' });
await launchDbos('hotel', hotel.url);
await hotel.serve({
  book: async (stay, key) => (await DBOS.startWorkflow(saga, { workflowID: key })(stay)).getResult(),
  stop: () => DBOS.shutdown(),
});
