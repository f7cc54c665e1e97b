import type { LoadRun } from '../load/load-run.ts';
import { hang } from './hang.ts';
import { findAwaited, observeReplacement, podsOf } from './replacement.ts';
import { replicasOf, scalingOf, type Replica, type Scaling } from './replicas.ts';
import { watch, type Stage } from './stage.ts';

/** k8s/values/tour.yaml gives this service three replicas, and lets the Kubernetes operator scale the one below. */
const REPLICATED = 'customers';
const SCALED = 'orders';
/** The steady load per second, which two cores can carry beside the whole cluster. */
const STEADY = { orders: 1, reads: 15 };
/** The rates of successive waves, in orders a second. Each doubles the last, until this machine falls behind. */
const WAVES = [12, 25, 50, 100, 200, 400, 800];
/** How long a wave lasts at least, and at most. It goes on while the operator waits to see whether the demand stays. */
const WAVE_SECONDS = { least: 8, most: 75 };
/** How long the replacement of a pod may go without any progress. */
const PATIENCE_SECONDS = 180;

export interface Step {
  /** The Grafana dashboards that show this step. */
  dashboards: { title: string; uid: string }[];
  /** The ResilientService that the step relies on. */
  needs: string;
  /**
   * Runs the step.
   * @throws Error in one line when the cluster does not do what the step shows.
   */
  play(stage: Stage): Promise<void>;
}

const loadBalancing = { title: 'Load balancing', uid: 'tradewind-load-balancing' };
const scaling = { title: 'Scaling', uid: 'tradewind-scaling' };

/** The steps of services/shop/docs/tour.md, by name. */
export const steps = new Map<string, Step>([
  ['balancing', { dashboards: [loadBalancing], needs: REPLICATED, play: spreadLoad }],
  ['failure', { dashboards: [loadBalancing, scaling], needs: REPLICATED, play: failReplica }],
  ['scaling', { dashboards: [scaling], needs: SCALED, play: sendBurst }],
]);

async function spreadLoad(stage: Stage): Promise<void> {
  await listReplicas(stage);
  const load = await stage.traffic.start(STEADY);
  await watchLoad(stage, load, { title: 'steady load', seconds: 75 });
  await stopLoad(stage, load);
}

async function failReplica(stage: Stage): Promise<void> {
  const { cluster, traffic, progress } = stage;
  const [victim, ...others] = await listReplicas(stage);
  if (!victim || others.length === 0) throw new Error(`${REPLICATED} needs two ready replicas before one may fail`);
  const load = await traffic.start(STEADY);
  await watchLoad(stage, load, { title: 'all is well', seconds: 30 });
  const known = (await podsOf(cluster, REPLICATED)).map(({ metadata }) => metadata.name);
  const resume = await hang(cluster, victim);
  try {
    progress.say(`${victim.pod} (${victim.address}) hangs now.`);
    const hungAt = Date.now();
    await awaitReplacement(stage, victim.pod, known);
    progress.say(`A new replica serves in its place after ${Math.round((Date.now() - hungAt) / 1_000)} s.`);
  } finally {
    await resume();
  }
  await listReplicas(stage);
  await watchLoad(stage, load, { title: 'replaced', seconds: 45 });
  await stopLoad(stage, load);
}

/** Waits until a pod that is not among the `known` ones serves instead of the hung one, for as long as there is progress. */
async function awaitReplacement(stage: Stage, hung: string, known: string[]): Promise<void> {
  let awaited = 'the cluster to answer';
  const isReplaced = await watch(stage, { title: 'one hangs', seconds: PATIENCE_SECONDS }, async () => {
    const next = findAwaited(await observeReplacement(stage.cluster, { service: REPLICATED, hung, known }));
    if (next === undefined) return { text: 'a new pod serves', isDone: true };
    awaited = next;
    return { text: `waiting for ${next}`, milestone: next };
  });
  if (!isReplaced)
    throw new Error(
      `waited ${PATIENCE_SECONDS} s for ${awaited}: see kubectl describe resilientservice ${REPLICATED}, and kubectl get pods`,
    );
}

async function sendBurst(stage: Stage): Promise<void> {
  const { progress } = stage;
  const before = await watchScaling(stage, { title: 'before', seconds: 300 }, ({ size }) => size === 1);
  const { size, why } = await sendWaves(stage, before.size);
  if (size <= before.size) throw new Error(`${SCALED} was not scaled beyond ${size}: ${why}`);
  progress.say(
    `The operator scaled ${SCALED} to ${size} pods. It takes them away when the backlog has been gone for a while.`,
  );
  const after = await watchScaling(stage, { title: 'calming down', seconds: 300 }, (now) => now.size === 1);
  progress.say(`Pods of ${SCALED}: ${after.size}. ${after.why}`);
}

/** Sends ever faster waves of orders, until the service has more pods than `from`. */
async function sendWaves(stage: Stage, from: number): Promise<Scaling> {
  for (const orders of WAVES) {
    const load = await stage.traffic.start({ orders, reads: 0 });
    const [title, least] = [`${orders} a second`, Date.now() + WAVE_SECONDS.least * 1_000];
    const isOver = ({ size, wanted }: Scaling) => Date.now() >= least && (size > from || wanted <= from);
    const seen = await watchScaling(stage, { title, seconds: WAVE_SECONDS.most }, isOver);
    await load.stop();
    if (Math.max(seen.size, seen.wanted) > from) return seen;
  }
  return scalingOf(stage.cluster, SCALED);
}

/** Shows the size of the scaled service until `isDone`, or until the time is over. @returns the last observation */
async function watchScaling(
  stage: Stage,
  phase: { title: string; seconds: number },
  isDone: (scaling: Scaling) => boolean,
): Promise<Scaling> {
  const { cluster, traffic } = stage;
  let seen = await scalingOf(cluster, SCALED);
  await watch(stage, phase, async () => {
    seen = await scalingOf(cluster, SCALED);
    const text = `${traffic.acknowledged.length} orders accepted; pods of ${SCALED}: ${seen.size}`;
    return { text, isDone: isDone(seen), milestone: String(seen.size) };
  });
  return seen;
}

/** Prints each replica's address with its pod, since Grafana names replicas by their addresses. */
async function listReplicas({ cluster, progress }: Stage): Promise<Replica[]> {
  const replicas = await replicasOf(cluster, REPLICATED);
  progress.say(`Replicas of ${REPLICATED}:`);
  for (const { pod, address } of replicas) progress.say(`  ${address.padEnd(15)} ${pod}`);
  return replicas;
}

function watchLoad(stage: Stage, load: LoadRun, phase: { title: string; seconds: number }): Promise<boolean> {
  return watch(stage, phase, () =>
    Promise.resolve({ text: `${load.attempts.length} orders, ${load.reads.sent} reads` }),
  );
}

async function stopLoad({ progress }: Stage, load: LoadRun): Promise<void> {
  await load.stop();
  const failures = Object.entries(load.reads.failed);
  const failed = failures.reduce((sum, [, times]) => sum + times, 0);
  progress.say(`${failed} of ${load.reads.sent} reads failed. Their clients do not retry.`);
  for (const [failure, times] of failures) progress.say(`  ${times} × ${failure}`);
}
