import { startRestate } from '../restate/server.ts';
import { buildPeer } from './peers/build.ts';
import { findMismatches } from './peers/hotel.ts';
import { runSite } from './site.ts';

/** The hotel on Restate: one server, which calls the handlers in both processes. */
const RESTATE_FOLDER = `${process.argv[2]}/restate`;
const restate = await startRestate(RESTATE_FOLDER);
await runSite({
  command: buildPeer('restate'),
  env: { RESTATE_FOLDER },
  servers: [restate.pid],
  check: findMismatches,
});
await restate.stop();
