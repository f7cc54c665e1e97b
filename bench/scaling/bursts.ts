import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { BURST, consumer, GROUP_PREFIX, MOST, scaler, type ScalerName } from './objects.ts';
import type { TestCluster } from './test-cluster.ts';

interface BurstOptions {
  bursts: number;
  /** The time that a scaler is given to react. */
  withinMs: number;
  /** The node that runs one pod of the consumer. Further pods stay unscheduled. */
  node: string;
  say(line: string): void;
}

const CALM_SECONDS = 1;
const PAUSE_MS = 500;

/**
 * Measures, for each burst, the milliseconds from its last record's acknowledgement until the Deployment is set to the
 * size that it needs; `withinMs` if it never was.
 */
export async function measureReactions(
  test: TestCluster,
  name: ScalerName,
  { bursts, withinMs, node, say }: BurstOptions,
): Promise<number[]> {
  const target = `${GROUP_PREFIX}${name}`;
  await test.apply([consumer(name, node), scaler(name, { calmSeconds: CALM_SECONDS })]);
  // Some records are sent first, since a group that has read nothing has no lag.
  await sendRecords(test, target, 100, Date.now());
  const found: number[] = [];
  while (found.length < bursts) {
    await untilCalm(test, target);
    // The random pause makes a burst come at any point of a scaler's own cycle.
    await sleep(PAUSE_MS * (1 + Math.random()));
    const begun = Date.now();
    await sendRecords(test, target, BURST, begun + withinMs);
    const sent = Date.now();
    const set = await test.sizes.until(target, MOST, { since: begun, withinMs: withinMs - (sent - begun) });
    found.push(set === undefined ? withinMs : Math.max(0, set - sent));
    if (found.length % 10 === 0 || withinMs > 5_000) say(`  ${name}, burst ${found.length}: ${found.at(-1)} ms`);
  }
  // The scaler is recreated, since pods that wait to be scheduled can keep it from scaling down again.
  await test.remove(scaler(name, { calmSeconds: CALM_SECONDS }));
  await kubectl(test.cluster, ['scale', 'deployment', target, '--replicas=1']);
  return found;
}

/**
 * Sends a burst of records.
 * @param until epoch milliseconds, after which a record takes no time to handle
 */
export async function sendRecords(test: TestCluster, topic: string, count: number, until: number): Promise<void> {
  const value = String(until);
  await test.producer.send({ topic, messages: Array.from({ length: count }, () => ({ value })) });
}

/** Resolves when the lag is gone and the Deployment is back to one pod. Kafka may not know at once. */
export async function untilCalm(test: TestCluster, target: string): Promise<void> {
  for (const end = Date.now() + 600_000; Date.now() < end; await sleep(100))
    if (test.sizes.of(target).at(-1)?.replicas === 1 && (await test.lag(target).catch(() => undefined)) === 0) return;
  throw new Error(`${target} does not come to rest`);
}
