import { buildPeer } from './peers/build.ts';
import { findMismatches } from './peers/hotel.ts';
import { runSite } from './site.ts';

/** The hotel on DBOS. Each process has an executor id of its own, as DBOS asks of several that share a database. */
await runSite({
  command: ['sh', '-c', 'DBOS__VMID=$PORT exec "$@"', 'sh', ...buildPeer('dbos')],
  check: findMismatches,
});
