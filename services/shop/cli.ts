import { runCommandLine } from '@tradewind/cli/run.ts';
import { shopEdition } from './edition.ts';

// `tradewind`
await runCommandLine(shopEdition);
