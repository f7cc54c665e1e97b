import { setImmediate } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { describeFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import { acceptUserModules } from '@tradewind/run/loader/user-modules.ts';
import type { SeedOutcome, SeedPlan } from '@tradewind/simulation/scenario.ts';
import type { LoadedScenario } from './load-scenario.ts';
import type { JobRequest, Jobs, Preload, ThreadMessage, ThreadSetup } from './messages.ts';
import { RealWorld } from './real-world.ts';

const STACK_FRAMES = 20;
const { file, scenarios, preload, release } = workerData as ThreadSetup;
const post = (message: ThreadMessage): void => parentPort?.postMessage(message);
const unhandled: unknown[] = [];

acceptUserModules();
const afterLoading = preload && (await runPreload(preload));
const world = new RealWorld();
const { loadScenario } = await import('./load-scenario.ts');
const loaded: LoadedScenario[] = [];

// What this listener throws becomes the thread's error. Most runs record no stacks, so the real timers are named too.
process.on('uncaughtException', (error) => {
  const timers = world.escapes.flatMap(({ kind, place }) => (kind === 'timer' && place) || []);
  throw new Error(`${describeFault(error)}${timers.length > 0 ? `; a real timer is set at ${timers.join(', ')}` : ''}`);
});

const jobs: Jobs = {
  async play(seed) {
    const results = [];
    for (const each of loaded) {
      const before = process.threadCpuUsage();
      const outcome = await run(each, each.scenario.createPlan(seed));
      const { user, system } = process.threadCpuUsage(before);
      results.push({
        scenario: each.name,
        outcome,
        cpuMs: (user + system) / 1_000,
        playsSystem: each.system !== undefined,
      });
    }
    return results;
  },
  async examine({ seed, shrinks }) {
    const { examine } = await import('./examine.ts');
    const { listOutages } = await import('@tradewind/simulation/system/outages.ts');
    const results = [];
    for (const each of loaded) {
      const examined = await examine(each, {
        seed,
        run: (plan, options) => run(each, plan, options),
        shrinks: () => shrinks && world.escapes.length === 0,
        onBreach: (breach) => post({ type: 'breach', breach }),
        onShrinking: (tried) => post({ type: 'shrinking', tried }),
      });
      results.push({ ...examined, ...(each.system && { outages: listOutages(each.system) }) });
    }
    return results;
  },
};

try {
  for (const choice of scenarios) loaded.push(await loadScenario(choice, file, release));
  afterLoading?.();
  world.isLoading = false;
  process.on('unhandledRejection', (error) => unhandled.push(error));
  parentPort?.on('message', ({ job, input }: JobRequest) => {
    jobs[job](input as never).then(
      (output) => post({ type: 'done', output, escapes: world.escapes }),
      (error: unknown) => post({ type: 'refused', message: describeFault(error) }),
    );
  });
} catch (error) {
  post({ type: 'refused', message: (error as Error).message });
}

/** @returns the preload's own check, which runs once the scenarios are loaded */
async function runPreload({ url, data }: Preload): Promise<() => void> {
  const module = (await import(url)) as { preload(data: unknown): () => void };
  return module.preload(data);
}

async function run(
  { scenario, system }: LoadedScenario,
  plan: SeedPlan,
  { traced = false } = {},
): Promise<SeedOutcome> {
  // Stack traces are off unless the run is traced: it creates thousands of errors, and only a story reads their stacks.
  Error.stackTraceLimit = traced ? STACK_FRAMES : 0;
  const outcome = await (traced ? world.closely(() => scenario.run(plan, { traced })) : scenario.run(plan));
  // Node.js reports unhandled rejections only when the event loop turns.
  await setImmediate();
  const isReported = !system?.driver.ignore?.includes('no-uncaught-error');
  for (const error of unhandled.splice(0).filter(() => isReported))
    outcome.breaches.unshift({ invariant: 'no-uncaught-error', subject: '', detail: describeFault(error) });
  return outcome;
}
