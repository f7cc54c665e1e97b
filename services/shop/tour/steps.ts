import type { LoadRun } from '../load/load-run.ts';
import { hang } from './hang.ts';
import { replicasOf, sizeOf, type Replica } from './replicas.ts';
import { watch, type Stage } from './stage.ts';

/** k8s/values/tour.yaml gives this service three replicas, and lets the Kubernetes operator scale the one below. */
const REPLICATED = 'customers';
const SCALED = 'orders';
/** The steady load per second, which two cores can carry beside the whole cluster. */
const STEADY = { orders: 1, reads: 15 };
/** The rates of successive waves, in orders a second. Each doubles the last, until this machine falls behind. */
const WAVES = [25, 50, 100, 200, 400, 800];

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
  const resume = await hang(cluster, victim);
  try {
    progress.say(`${victim.pod} (${victim.address}) hangs now.`);
    const isReplaced = await watch(stage, { title: 'one hangs', seconds: 120 }, async () => {
      const replicas = await replicasOf(cluster, REPLICATED);
      const isOut = replicas.every(({ pod }) => pod !== victim.pod);
      const text = `${replicas.length} replicas in the traffic, ${isOut ? 'without' : 'with'} the hung one`;
      return { text, isDone: isOut && replicas.length > others.length };
    });
    if (!isReplaced)
      throw new Error(`${victim.pod} was not replaced: see kubectl describe resilientservice ${REPLICATED}`);
  } finally {
    await resume();
  }
  await listReplicas(stage);
  await watchLoad(stage, load, { title: 'replaced', seconds: 45 });
  await stopLoad(stage, load);
}

async function sendBurst(stage: Stage): Promise<void> {
  const { cluster, traffic, progress } = stage;
  const describe = (size: number) => `${traffic.acknowledged.length} orders accepted; pods of ${SCALED}: ${size}`;
  const calm = async () => {
    const size = await sizeOf(cluster, SCALED);
    return { text: describe(size), isDone: size === 1 };
  };
  await watch(stage, { title: 'before', seconds: 180 }, calm);
  let most = 1;
  for (const orders of WAVES) {
    const load = await traffic.start({ orders, reads: 0 });
    await watch(stage, { title: `${orders} a second`, seconds: 8 }, async () => {
      most = Math.max(most, await sizeOf(cluster, SCALED));
      return { text: describe(most) };
    });
    await load.stop();
    most = Math.max(most, await sizeOf(cluster, SCALED));
    if (most > 1) break;
  }
  if (most === 1) throw new Error(`${SCALED} was not scaled: see kubectl describe resilientservice ${SCALED}`);
  progress.say(`The operator scaled ${SCALED} to ${most} pods. It takes them away a minute after the backlog is gone.`);
  await watch(stage, { title: 'calming down', seconds: 300 }, calm);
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
