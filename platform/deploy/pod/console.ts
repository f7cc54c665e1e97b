import { loadSystem } from '@tradewind/core/systems/load.ts';
import { runConsole } from '@tradewind/kubernetes/console/run.ts';
import { loadOrExit } from '@tradewind/run/loader/faults/load-or-exit.ts';

// The entry point of the console's pod, for the system that the image was built for.
await runConsole(await loadOrExit('console', () => loadSystem(process.env.TRADEWIND_SYSTEM ?? '')), process.env);
