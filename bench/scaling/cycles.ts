import { setTimeout as sleep } from 'node:timers/promises';
import { sendRecords, untilCalm } from './bursts.ts';
import { BURST, consumer, GROUP_PREFIX, scaler, type ScalerName } from './objects.ts';
import type { Size } from '../../e2e/kind/harness/deployment-sizes.ts';
import type { TestCluster } from './test-cluster.ts';

/** One scaling cycle, from a burst until lag and replicas are back at their initial values, or until the time limit. */
export interface Cycle {
  /** Seconds until the burst was worked off; undefined when it was not. */
  workedOff: number | undefined;
  /** How often the size grew again after it had shrunk. */
  relapses: number;
  /** The lag and the replicas, sampled every half second. */
  points: { second: number; lag: number; replicas: number }[];
}

interface CycleOptions {
  cycles: number;
  /** The longest time for which a cycle is watched. */
  withinMs: number;
  say(line: string): void;
}

const CALM_SECONDS = 15;
const LOOK_MS = 500;
const FOREVER = Date.UTC(2100, 0, 1);

/** Measures scaling cycles for bursts of records that each take 50 ms, on a Deployment whose pods all run. */
export async function measureCycles(
  test: TestCluster,
  name: ScalerName,
  { cycles, withinMs, say }: CycleOptions,
): Promise<Cycle[]> {
  const target = `${GROUP_PREFIX}${name}`;
  await test.markAsRead(name); // The group gets positions first, since partitions without one do not count.
  await test.apply([consumer(name), scaler(name, { calmSeconds: CALM_SECONDS })]);
  await untilCalm(test, target);
  const found: Cycle[] = [];
  while (found.length < cycles) {
    const cycle = await watchCycle(test, target, withinMs);
    found.push(cycle);
    say(
      `  ${name}, cycle ${found.length}: worked off in ${cycle.workedOff ?? '–'} s, grown again ${cycle.relapses} times`,
    );
  }
  return found;
}

async function watchCycle(test: TestCluster, target: string, withinMs: number): Promise<Cycle> {
  const begun = Date.now();
  await sendRecords(test, target, BURST, FOREVER);
  const points: Cycle['points'] = [];
  let workedOff: number | undefined;
  for (const end = begun + withinMs; Date.now() < end; await sleep(LOOK_MS)) {
    const [second, lag, replicas] = [
      (Date.now() - begun) / 1_000,
      await test.lag(target),
      test.sizes.of(target).at(-1)?.replicas ?? 0,
    ];
    points.push({ second: Math.round(second * 10) / 10, lag, replicas });
    if (lag === 0) workedOff ??= Math.round(second);
    if (lag === 0 && replicas === 1) break;
  }
  return { workedOff, relapses: countRelapses(test.sizes.of(target).filter(({ at }) => at >= begun)), points };
}

/** Counts how often the size grew again after it had shrunk. With one burst, it never should. */
export function countRelapses(sizes: readonly Size[]): number {
  const grows = sizes.slice(1).map(({ replicas }, at) => replicas > (sizes[at]?.replicas ?? 0));
  return grows.slice(1).filter((each, at) => each && !grows[at]).length;
}
