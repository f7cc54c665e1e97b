import { workflow, type WorkflowContext } from '@restatedev/restate-sdk';
import { deployHandlers } from '../../restate/handlers.ts';
import { connectToRestate } from '../../restate/server.ts';
import type { Outcome } from '../../shop/saga.ts';
import { openHotel, type Stay } from './hotel.ts';

/**
 * One process of the hotel on Restate. A deployment of Restate has one address, so two processes need a balancer of
 * HTTP/2. Here each process deploys the workflow under a name of its own, which spares Restate that balancer's cost.
 */
const { DATABASE_URL = '', PORT, RESTATE_FOLDER = '' } = process.env;
const hotel = await openHotel(DATABASE_URL);
const name = `bookings${PORT}`;
const run = (ctx: WorkflowContext, stay: Stay) => hotel.saga(stay, (step, work) => ctx.run(step, work));
const restate = await deployHandlers([workflow({ name, handlers: { run } })], connectToRestate(RESTATE_FOLDER));
hotel.serve(Number(PORT), async (stay, key) => JSON.parse(await restate.call(`/${name}/${key}/run`, stay)) as Outcome);
