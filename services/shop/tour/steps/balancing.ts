import { findAwaited, observeReplacement, podsOf } from '../faults/replacement.ts';
import { hang, throttle } from '../faults/signals.ts';
import { above, below, goes, none, rises, type Line } from '../graphs/lines.ts';
import type { Graph } from '../graphs/show.ts';
import { startGateway } from '../own-gateway.ts';
import { REPLICATED, someReplicaOf } from '../replicas.ts';
import { pass, watch, type Stage } from '../stage.ts';
import type { Step } from './step.ts';

/** A replica that stalls for this long is slow, and not yet silent. */
const SLOW_MS = 120;
/** How long the replacement of a pod may go without any progress. */
const PATIENCE_SECONDS = 180;

const shares: Pick<Graph, 'panel' | 'only'> = {
  panel: ['load-balancing', 'Share of the traffic'],
  only: /^customers customers-/,
};
const losesItsShare: Graph = {
  ...shares,
  promise: 'Each replica has about a third at first, and then the slow one has far less.',
  isKept: (lines) => countServing(lines) >= 3 && goes(above(0.25), below(0.15))(lines),
};

export const balancing: Step = {
  shows: 'load balancing by round robin',
  breaks: 'One of three replicas of customers becomes slow.',
  graphs: [losesItsShare],
  play: (stage) => slowOneDown(stage),
};

export const leastConnections: Step = {
  shows: 'load balancing by least connections',
  breaks: 'One of three replicas of customers becomes slow.',
  graphs: [losesItsShare],
  async play(stage) {
    await using own = await startGateway(stage, { BALANCING: 'least-connections' });
    await slowOneDown(stage, own.origin);
  },
};

export const ipHash: Step = {
  shows: 'load balancing by IP hash',
  breaks: 'One client moves from round robin to IP hash. Then one replica of customers becomes slow.',
  graphs: [{ ...shares, promise: 'One replica gets nearly all requests.', isKept: goes(below(0.6), above(0.85)) }],
  async play(stage) {
    await using own = await startGateway(stage, { BALANCING: 'ip-hash' });
    {
      await using _reads = stage.traffic.read({ of: REPLICATED });
      await pass(stage, 'round robin', 20);
    }
    await slowOneDown(stage, own.origin);
  },
};

export const failure: Step = {
  shows: 'a replica that hangs is replaced',
  breaks: 'One of three replicas of customers hangs. It accepts connections, but answers nothing.',
  graphs: [
    {
      ...shares,
      promise: 'The hung replica loses its share, and a new one takes it.',
      isKept: (lines) => countServing(lines) >= 4 && goes(above(0.25), none)(lines),
    },
    {
      panel: ['scaling', 'Pods taken out'],
      only: /^customers$/,
      promise: 'The operator takes the pod out, and keeps it for you to look at.',
      isKept: rises,
    },
  ],
  async play(stage) {
    const { cluster, traffic, progress } = stage;
    const victim = await someReplicaOf(cluster, REPLICATED);
    await using _reads = traffic.read({ of: REPLICATED });
    await pass(stage, 'all is well', 25);
    const known = (await podsOf(cluster, REPLICATED)).map(({ metadata }) => metadata.name);
    {
      await using _hung = await hang(cluster, victim);
      progress.say(`${victim.pod} hangs now.`);
      const hungAt = Date.now();
      await awaitReplacement(stage, victim.pod, known);
      progress.say(`A new replica serves in its place after ${Math.round((Date.now() - hungAt) / 1_000)} s.`);
    }
    await pass(stage, 'replaced', 25);
  },
};

/** Counts the replicas that have had a good share of the traffic at some time. */
function countServing(lines: Line[]): number {
  return lines.filter(({ values }) => values.some(above(0.2))).length;
}

async function slowOneDown(stage: Stage, origin?: string): Promise<void> {
  const { cluster, traffic, progress } = stage;
  const victim = await someReplicaOf(cluster, REPLICATED);
  await using _reads = traffic.read({ of: REPLICATED, origin });
  await pass(stage, 'all is well', 30);
  await using _slow = await throttle(cluster, victim, SLOW_MS);
  progress.say(`${victim.pod} is slow now.`);
  await pass(stage, 'one is slow', 35);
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
