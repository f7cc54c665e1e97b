import { loadOrExit } from '@tradewind/loader/faults/load-or-exit.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';
import { runConsole } from '@tradewind/kubernetes/console/run.ts';

// The entry point of the console's pod, for the system that the image was built for.
await runConsole(await loadOrExit('console', () => loadSystem(process.env.TRADEWIND_SYSTEM ?? '')), process.env);
