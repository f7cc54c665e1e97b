import { findMismatches } from './peers/hotel.ts';
import { launchPeer } from './peers/launch.ts';
import { runSite } from './site.ts';

/** The hotel on DBOS. Each process has an executor id of its own, as DBOS asks of several that share a database. */
await runSite({ launch: (env) => launchPeer('dbos', { ...env, DBOS__VMID: env.PORT }), check: findMismatches });
