import { setTimeout as sleep } from 'node:timers/promises';
import { progressBlocks, type Progress } from '@tradewind/client/progress.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Prometheus } from './graphs/prometheus.ts';
import type { Traffic } from './traffic.ts';

const LOOK_EVERY_MS = 2_000;

/** The cluster, traffic and output that a step of the tour works with. */
export interface Stage {
  cluster: Cluster;
  prometheus: Prometheus;
  traffic: Traffic;
  progress: Progress;
  /** Aborted by Ctrl-C. */
  signal: AbortSignal;
}

/** One observation of the cluster, in a few words. `isDone` ends the watch early. */
interface Observation {
  text: string;
  isDone?: boolean;
  /** How far the awaited work has come. Each new milestone starts the time of the watch again. */
  milestone?: string;
}

/** Shows a line of progress for some seconds. @returns whether an observation ended it early. @throws when the stage's signal is aborted. */
export async function watch(
  { progress, signal }: Stage,
  { title, seconds }: { title: string; seconds: number },
  observe: () => Promise<Observation>,
): Promise<boolean> {
  const reached = new Set<string | undefined>([undefined]);
  let started = Date.now();
  for (;;) {
    const {
      text,
      isDone = false,
      milestone,
    } = await observe().catch((): Observation => ({
      text: 'the cluster does not answer',
    }));
    if (!reached.has(milestone)) started = Date.now();
    reached.add(milestone);
    const elapsed = isDone ? seconds : (Date.now() - started) / 1_000;
    progress.show(`${title.padEnd(12)} ${progressBlocks(elapsed, seconds, 12)} ${text}`);
    if (elapsed >= seconds) {
      progress.end();
      return isDone;
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
}

/** Lets some seconds pass, and shows the orders that are accepted meanwhile. */
export async function pass(stage: Stage, title: string, seconds: number): Promise<void> {
  await watch(stage, { title, seconds }, async () => ({
    text: `${stage.traffic.acknowledged.length} orders accepted`,
  }));
}
