import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { measureReactions } from './bursts.ts';
import type { ScalerName } from './objects.ts';
import { reactionPicture } from './pictures.ts';
import { findWorker, withTestCluster } from './with-test-cluster.ts';

const FULL = { operator: 100, keda: 6 };
const SHORT = { operator: 3, keda: 1 };
/** The time that each scaler is given. It is no longer than needed, since one pod is busy all that time. */
const WITHIN_MS = { operator: 2_000, keda: 35_000 };

/** Measures how soon the operator and KEDA give a Deployment the size that its work needs. */
export const reaction: Benchmark = ({ short, say }) =>
  withTestCluster(say, async (test) => {
    const bursts = short ? SHORT : FULL;
    const node = await findWorker(test);
    const found = new Map<ScalerName, number[]>();
    for (const name of ['operator', 'keda'] as const)
      found.set(
        name,
        await measureReactions(test, name, { bursts: bursts[name], withinMs: WITHIN_MS[name], node, say }),
      );
    const ours = found.get('operator') ?? [];
    const times = { unit: 'ms', better: 'lower' } as const;
    return {
      title: 'Scaling by what waits: the reaction',
      method,
      runs: ours.length,
      rows: [
        row({
          what: 'a burst has the size that it needs, 99th percentile',
          ...times,
          ours: [percentile(ours, 0.99)],
          goal: { atMost: 250 },
        }),
        row({
          what: 'the same, median',
          ...times,
          ours,
          peer: { name: 'KEDA', values: found.get('keda') ?? [] },
          noRatio:
            'KEDA’s time is mostly the 15 seconds that Kubernetes waits between two passes over a HorizontalPodAutoscaler.',
        }),
      ],
      pictures: [reactionPicture(found)],
      limits,
    };
  });

const method =
  'On a cluster of kind, a consumer reads a topic with 32 partitions. A burst is 10,000 records, for which each scaler is told to have ten pods, at a thousand records each. ' +
  'The time is that from the acknowledgement of the last record until the Deployment is set to ten, as a watch tells it. One pod runs, and the others wait to be scheduled. ' +
  'KEDA asks Kafka each second, and may grow tenfold in one step, at once.';

const limits =
  'The operator asks Kafka ten times a second. KEDA does not scale by itself: it hands its figures to a HorizontalPodAutoscaler. ' +
  'There is no warm-up, and the slowest bursts are among the first, when Kafka and the operator have just started. A burst to which the operator has not reacted after 2 s counts as 2 s.';
