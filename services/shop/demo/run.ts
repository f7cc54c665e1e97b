import type { Screen } from '@tradewind/client/progress.ts';
import { readWholeNumber } from '@tradewind/run/os/read-whole-number.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import { readLocalConfig } from '@tradewind/run/running-system/local-config.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { startEmbedded } from '@tradewind/run/start/start.ts';
import { shop } from '../loaded.ts';
import { playDemo } from './demo.ts';
import type { DemoReport } from './report.ts';

/** The output and the stop signal that the demo gets from its caller. */
export interface DemoRuntime {
  say(line: string): void;
  /** Called with the report of the run. */
  onReport(report: DemoReport): void;
  screen: Screen;
  /** Resolves when the demo shall end. */
  stopRequested: Promise<unknown>;
}

const STOPPED = Symbol('told');

/**
 * Starts or connects to the platform that the environment names, plays the workload, and leaves the console up unless
 * ONCE is set.
 * @returns 0 if the ledger holds, 1 for a breach, and 130 if it was interrupted, in which case its clients may still be
 * retrying.
 * @throws Error in one line if it cannot run.
 */
export async function runDemo(
  env: NodeJS.ProcessEnv,
  { say, onReport, screen, stopRequested }: DemoRuntime,
): Promise<0 | 1 | 130> {
  const topology = env.TOPOLOGY || 'embedded';
  const orders = readWholeNumber(env, 'ORDERS', { fallback: 2_000, low: 1, high: 10_000_000 });
  const seed = readWholeNumber(env, 'SEED', { fallback: 1, low: 0, high: 2 ** 31 });
  const platform = await openPlatform(topology, env, say);
  say(`Tradewind is up: ${consoleLink(platform)}  (API documents at ${platform.origin}/docs)`);
  try {
    const here = topology === 'embedded' || topology === 'compose';
    const report = await Promise.race([
      playDemo({ platform, orders, seed, say, screen, measuresMemory: here }),
      stopRequested.then(() => STOPPED),
    ]);
    if (typeof report === 'symbol') return 130;
    onReport(report);
    if (!env.ONCE) {
      say(`The console stays up: ${consoleLink(platform)}  (Ctrl-C stops)`);
      await stopRequested;
    }
    return report.verdict.holds && report.verdict.inFlight === 0 ? 0 : 1;
  } finally {
    await platform.stop();
    if (topology === 'compose' && !env.ONCE)
      say(
        `The servers stay up: \`docker compose --project-name ${env.PROJECT || 'tradewind'} down --volumes\` removes them and their data.`,
      );
  }
}

/** Opens the platform of a topology. The modules of all but the default one are loaded lazily. */
async function openPlatform(topology: string, env: NodeJS.ProcessEnv, say: DemoRuntime['say']): Promise<Platform> {
  switch (topology) {
    case 'embedded':
      return startEmbedded({ ...readLocalConfig(shop, env), system: shop, say });
    case 'compose':
      return startComposePlatform(env, say);
    case 'kind':
    case 'kubernetes':
      return connectToCluster(topology, env);
    case 'environment':
      return (await import('@tradewind/kubernetes/connect-from-pod.ts')).connectFromPod(shop, env);
    default:
      throw new Error(`TOPOLOGY=${topology} is not one of: embedded, compose, kind, kubernetes, environment`);
  }
}

async function startComposePlatform(env: NodeJS.ProcessEnv, say: DemoRuntime['say']): Promise<Platform> {
  const [{ composeConfig }, { startCompose }] = await Promise.all([
    import('@tradewind/run/compose/config.ts'),
    import('@tradewind/run/compose/platform.ts'),
  ]);
  return startCompose({ ...composeConfig(shop, env), system: shop, say, atEnd: env.ONCE ? 'as-found' : 'leave' });
}

async function connectToCluster(topology: 'kind' | 'kubernetes', env: NodeJS.ProcessEnv): Promise<Platform> {
  const [{ resolveCluster }, { connectWithKubectl }] = await Promise.all([
    import('@tradewind/kubernetes/kubectl/cluster.ts'),
    import('@tradewind/kubernetes/connect-with-kubectl.ts'),
  ]);
  return connectWithKubectl(resolveCluster(topology, env));
}
