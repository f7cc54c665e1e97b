import { DBOS } from '@dbos-inc/dbos-sdk';
import { launchDbos, step } from '../../dbos/launch.ts';
import { openHotel, type Stay } from './hotel.ts';

/** One process of the hotel on DBOS. */
const { DATABASE_URL = '', PORT } = process.env;
const hotel = await openHotel(DATABASE_URL);
const saga = DBOS.registerWorkflow((stay: Stay) => hotel.saga(stay, step), { name: 'booking' });
await launchDbos('hotel', DATABASE_URL);
hotel.serve(Number(PORT), async (stay, key) => (await DBOS.startWorkflow(saga, { workflowID: key })(stay)).getResult());
