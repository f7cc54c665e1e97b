import { serde, service, workflow, type Context, type WorkflowContext } from '@restatedev/restate-sdk';
import { deployHandlers } from '../../restate/handlers.ts';
import { connectToRestate } from '../../restate/server.ts';
import { openHotel, type Stay, type Outcome } from './hotel.ts';

/**
 * One process of the hotel on Restate. A deployment of Restate has one address, so two processes need a balancer of
 * HTTP/2. Here each process deploys the workflow under a name of its own, which spares Restate that balancer's cost.
 * With `ROOMS_PORT`, the rooms are a service in the process that has that port.
 */
const { DATABASE_URL = '', PORT, ROOMS_PORT, RESTATE_FOLDER = '' } = process.env;
const hotel = await openHotel(DATABASE_URL);
const name = `bookings${PORT}`;
const rooms = service({
  name: `rooms${ROOMS_PORT}`,
  handlers: { hold: (ctx: Context, stay: Stay) => ctx.run('hold', () => hotel.hold(stay)) },
});
const toRooms = { service: rooms.name, method: 'hold', inputSerde: serde.json, outputSerde: serde.json };
const run = (ctx: WorkflowContext, stay: Stay) =>
  hotel.saga(stay, (step, work) =>
    ROOMS_PORT && step === 'hold' ? ctx.genericCall({ ...toRooms, parameter: stay }) : ctx.run(step, work),
  );
const own = ROOMS_PORT === PORT ? rooms : workflow({ name, handlers: { run } });
const restate = await deployHandlers([own], connectToRestate(RESTATE_FOLDER));
hotel.serve(Number(PORT), async (stay, key) => JSON.parse(await restate.call(`/${name}/${key}/run`, stay)) as Outcome);
