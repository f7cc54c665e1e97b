import { nextTicksOf } from '@tradewind/console/next-ticks.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import { DescribedFault } from '../loader/faults/describe-fault.ts';
import { loadSystemFile } from '../loader/load-system.ts';
import type { ServingTerminal } from '../os/serve-until-signal.ts';
import { readLocalConfig, readLoadOptions, type Environment } from '../running-system/local-config.ts';
import { admitDebugger, type DebugAddress } from './debugger.ts';
import { ensureEnding } from './ensure-ending.ts';
import { startAnew } from './start-anew.ts';
import { startEmbedded } from './start.ts';
import { formatUp, type Serving } from './welcome.ts';

export interface ServeOptions extends ServingTerminal {
  /** Whether errors of the user's code are shown in the terminal, besides going to the log file. */
  saysFaults?: boolean;
  /** Set if a debugger may attach to the services. */
  inspect?: DebugAddress | undefined;
  /** Called once, when the platform serves. */
  onReady?(serving: Serving): void;
}

/**
 * Starts the system that a file declares, configured by the environment, and serves until it is told to stop.
 * @throws Error in one line if it cannot. A mistake in the file or in a setting is found before anything is changed.
 */
export async function servePlatform(
  file: string,
  env: Environment,
  { say, stopRequested, onReady, saysFaults, inspect }: ServeOptions,
): Promise<void> {
  const system = await loadSystemFile(file, readLoadOptions(env));
  const config = readLocalConfig(system, env);
  if (inspect) await admitDebugger(inspect, !config.replicas);
  const { promise: whyReplaced, resolve: replaceProcess } = Promise.withResolvers<string>();
  // Replicas are processes of their own, and their supervisor limits their stop.
  if (saysFaults && !config.replicas) ensureEnding({ say, stopRequested: Promise.race([stopRequested, whyReplaced]) });
  const sayFault = saysFaults ? say : undefined;
  const isDebugged = inspect !== undefined;
  const options = { ...config, system, say, sayFault, isDebugged, replaceProcess };
  const platform = await startEmbedded(options).catch((cause: unknown) => {
    throw new DescribedFault(cause);
  });
  const { origin, folder, consoleSecret } = platform;
  const manifest = manifestOf(system);
  const ticks = nextTicksOf(outlineOf(system, manifest), Date.now());
  const serving = { origin, folder, consoleSecret, manifest, ticks, inOneProcess: !config.replicas };
  say(formatUp(serving));
  onReady?.(serving);
  let isStopped = false;
  const stopped = stopRequested.then(() => void (isStopped = true));
  const reason = await Promise.race([stopped, whyReplaced]);
  if (reason !== undefined) say(`tradewind: ${reason}`);
  await platform.stop();
  if (!isStopped) startAnew();
}
