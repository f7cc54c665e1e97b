import { runCommandLine } from '@tradewind/cli/run.ts';
import { shopEdition } from './edition.ts';

// The entry point of the command `tradewind`, with the shop as its default system.
await runCommandLine(shopEdition);
