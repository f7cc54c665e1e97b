import { processConfig } from '@tradewind/host/config.ts';
import type { Environment } from '../running-system/local-config.ts';

/** The application gets this long for its own stop, beside the time that the system's may take. */
const OWN_STOP_MS = 5_000;

/**
 * Ends the application's process with exit code 1, so that its host starts another. An application that handles SIGTERM stops in
 * its own way. In any other, only the system is stopped first.
 */
export function endApplication(stopSystem: () => Promise<void>, env: Environment): void {
  const exit = () => process.exit(1);
  // A host may take exit code 0 for a wish to stay down, so that of the application's handler does not count.
  process.once('exit', () => (process.exitCode = 1));
  // The call that hangs may keep the process alive.
  setTimeout(exit, processConfig.STOP_WITHIN_MS.parse(env['STOP_WITHIN_MS'] || undefined) + OWN_STOP_MS).unref();
  if (!process.emit('SIGTERM', 'SIGTERM')) void stopSystem().then(exit, exit);
}
