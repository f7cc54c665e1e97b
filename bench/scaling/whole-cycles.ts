import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { measureCycles, type Cycle } from './cycles.ts';
import type { ScalerName } from './objects.ts';
import { cyclePicture } from './pictures.ts';
import { withTestCluster } from './with-test-cluster.ts';

const WATCHED_MS = 240_000;

/**
 * Measures how a Deployment scales up and down with its work, under the operator, KEDA and a HorizontalPodAutoscaler.
 */
export const cycles: Benchmark = ({ short, say }) =>
  withTestCluster(say, async (test) => {
    const found = new Map<ScalerName, Cycle[]>();
    for (const name of ['operator', 'keda', 'hpa'] as const)
      found.set(
        name,
        await measureCycles(test, name, { cycles: name === 'operator' && !short ? 5 : 1, withinMs: WATCHED_MS, say }),
      );
    const of = (name: ScalerName, pick: (cycle: Cycle) => number) => (found.get(name) ?? []).map(pick);
    const workedOff = (name: ScalerName) => of(name, (each) => each.workedOff ?? Infinity);
    const better = 'lower';
    return {
      title: 'Scaling by what waits: up and down again',
      method,
      runs: found.get('operator')?.length ?? 0,
      rows: [
        row({
          what: 'a burst is worked off',
          unit: 's',
          better,
          ours: workedOff('operator'),
          peer: { name: 'KEDA', values: workedOff('keda') },
        }),
        row({
          what: 'the same, beside a HorizontalPodAutoscaler by CPU',
          unit: 's',
          better,
          ours: workedOff('operator'),
          peer: { name: 'HPA', values: workedOff('hpa') },
        }),
        row({
          what: 'the size grows again after it shrank',
          unit: 'times a burst',
          better,
          ours: of('operator', ({ relapses }) => relapses),
          goal: { atMost: 0 },
        }),
      ],
      pictures: [cyclePicture(found)],
      limits,
    };
  });

const method =
  'On a cluster of kind, a consumer that waits 50 ms for each record reads a topic with 32 partitions: waiting grows with the number of pods also where the machine does not. A burst ' +
  'is 10,000 records, for which each scaler may have ten pods. The operator and KEDA go by what waits, a thousand records a pod, the HorizontalPodAutoscaler by CPU (50 %); all may grow tenfold in ' +
  'one step, and shrink after 15 s of calm. The peers have one burst each; a dash is one that was not worked off within four minutes.';

const limits =
  'Ten pods that start on two cores, and a consumer group that divides its partitions anew each time that one joins.';
