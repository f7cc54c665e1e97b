import { grantPauses } from '../running-system/pause.ts';
import type { RunningServices } from '../running-system/platform.ts';
import { startInOneProcess, type OneProcessOptions } from './one-process.ts';

/**
 * Starts a system in this process, and pauses it when `tradewind recover` asks. A pause stops the services and the
 * gateway; afterwards they start again on the same ports.
 */
export async function startPausable(options: OneProcessOptions, say: (line: string) => void): Promise<RunningServices> {
  let running = await startInOneProcess(options);
  const { origin, admin, personalKeys, consoleSecret } = running;
  const portOf = (url = '') => Number(new URL(url).port);
  const ports = { port: portOf(origin), adminPort: portOf(admin.platform) };
  const resume = async () => void (running = await startInOneProcess({ ...options, ...ports }));
  const pauses = grantPauses(options.folder, { pause: () => running.stop(), resume }, say);
  return {
    origin,
    admin,
    personalKeys,
    consoleSecret,
    token: (subject) => running.token(subject),
    status: () => running.status(),
    checkLedger: (...all) => running.checkLedger(...all),
    stop: () => pauses.stop().then(() => running.stop()),
  };
}
