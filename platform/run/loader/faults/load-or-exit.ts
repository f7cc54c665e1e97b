import { gatherRefusals } from '@tradewind/messages/refusals.ts';
import { acceptUserModules } from '../user-modules.ts';
import { describeFault } from './describe-fault.ts';
import { exitOnUncaught } from './uncaught.ts';

/**
 * Loads the user's code into the process of a service. If that fails, the process ends with a line for each fault and exit code 2.
 * An uncaught error ends it with one line.
 */
export function loadOrExit<Loaded>(name: string, load: () => Promise<Loaded>): Promise<Loaded> {
  acceptUserModules();
  exitOnUncaught(name);
  return gatherRefusals(load).catch((error: unknown) => {
    process.stderr.write(`${name}: ${describeFault(error)}\n`);
    process.exit(2);
  });
}
