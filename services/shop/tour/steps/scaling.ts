import { above, below, goes } from '../graphs/lines.ts';
import { scalingOf, type Scaling } from '../replicas.ts';
import { watch, type Stage } from '../stage.ts';
import type { Step } from './step.ts';

/** k8s/values/tour.yaml lets the operator scale this service. */
const SCALED = 'orders';
/** The rates of successive waves, in orders a second. Each doubles the last, until this machine falls behind. */
const WAVES = [12, 25, 50, 100, 200, 400, 800];
/** How long a wave lasts at least, and at most. It goes on while the operator waits to see whether the demand stays. */
const WAVE_SECONDS = { least: 8, most: 75 };

export const scaling: Step = {
  shows: 'scaling by the work that waits',
  breaks: 'Ever faster waves of orders come, until orders falls behind.',
  graphs: [
    {
      panel: ['scaling', 'Pods'],
      only: /^orders$/,
      promise: 'The operator adds pods, and takes them away when the backlog is gone.',
      isKept: goes(above(1), below(2)),
    },
  ],
  play: sendBurst,
};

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
    await using _wave = await stage.traffic.order(orders);
    const [title, least] = [`${orders} a second`, Date.now() + WAVE_SECONDS.least * 1_000];
    const isOver = ({ size, wanted }: Scaling) => Date.now() >= least && (size > from || wanted <= from);
    const seen = await watchScaling(stage, { title, seconds: WAVE_SECONDS.most }, isOver);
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
