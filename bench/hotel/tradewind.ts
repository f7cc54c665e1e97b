import { listBreaches } from '../embedded/measured-program.ts';
import { runSite } from './site.ts';

/** The hotel on `tradewind serve`, in the installed project that `PROJECT` names. */
await runSite({ env: { LOG_LEVEL: 'error' }, check: async (_, project) => listBreaches(await project.checkLedger()) });
