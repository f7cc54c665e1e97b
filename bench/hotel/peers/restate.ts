import { workflow, type WorkflowContext } from '@restatedev/restate-sdk';
import { serveHandlers } from '../restate/handlers.ts';
import type { Outcome } from '../shop/saga.ts';
import { openHotel, type Stay } from './peer.ts';

/** The hotel on Restate, with the data folder given as argument. */
const [, , folder = ''] = process.argv;
const hotel = await openHotel(folder);
const run = (ctx: WorkflowContext, stay: Stay) => hotel.saga(stay, (name, work) => ctx.run(name, work));
const restate = await serveHandlers([workflow({ name: 'bookings', handlers: { run } })], `${folder}/restate`);
await hotel.serve({
  book: async (stay, key) => JSON.parse(await restate.call(`/bookings/${key}/run`, stay)) as Outcome,
  stop: () => restate.stop(),
});
