import path from 'node:path';
import { describeFault } from '@tradewind/access/describe-fault.ts';
import { acceptUserModules } from '@tradewind/access/user-modules.ts';

/** The project's root inside an image, where Tradewind is installed in a subfolder. */
export const PROJECT_FOLDER = path.resolve(import.meta.dirname, '../../../..');

/** Loads code of the user. If that fails, the process ends with one line and exit code 2. */
export function loadOrExit<Loaded>(name: string, load: () => Promise<Loaded>): Promise<Loaded> {
  acceptUserModules();
  return load().catch((error: unknown) => {
    process.stderr.write(`${name}: ${describeFault(error)}\n`);
    process.exit(2);
  });
}
