import { COLOURS, type Picture } from '../picture.ts';
import type { Cycle } from './cycles.ts';
import type { ScalerName } from './objects.ts';

const TITLES: Record<ScalerName, string> = {
  operator: 'Tradewind’s operator',
  keda: 'KEDA, by lag',
  hpa: 'HorizontalPodAutoscaler, by CPU',
};
const scale = { domain: Object.values(TITLES), range: [COLOURS.ours, COLOURS.first, COLOURS.second] };
const colour = {
  field: 'scaler',
  type: 'nominal',
  title: null,
  scale,
  legend: null,
} as const;

/** Draws the reaction times, with a dot for each burst. */
export function reactionPicture(reactions: ReadonlyMap<ScalerName, number[]>): Picture {
  const values = [...reactions].flatMap(([name, times]) =>
    times.map((ms) => ({ scaler: TITLES[name], ms: Math.max(1, ms) })),
  );
  return {
    name: 'scaling-reaction',
    alt: 'Time from a burst of records until the Deployment has the size that it needs, for each burst',
    chart: {
      data: { values },
      width: 520,
      height: { step: 44 },
      transform: [{ calculate: 'random()', as: 'jitter' }],
      mark: { type: 'point', filled: true, size: 26, opacity: 0.6 },
      encoding: {
        x: { field: 'ms', type: 'quantitative', title: 'ms until the size is set', scale: { type: 'log' } },
        y: { field: 'scaler', type: 'nominal', title: null, sort: null },
        yOffset: { field: 'jitter', type: 'quantitative' },
        color: colour,
      },
    },
  };
}

/** Draws the lag and the number of pods, from a burst on. */
export function cyclePicture(cycles: ReadonlyMap<ScalerName, Cycle[]>): Picture {
  const values = [...cycles].flatMap(([name, [first]]) =>
    (first?.points ?? []).map((point) => ({ scaler: TITLES[name], ...point })),
  );
  const x = { field: 'second', type: 'quantitative', title: 'seconds after a burst of 10,000 records' } as const;
  const panel = (field: string, title: string) =>
    ({
      width: 520,
      height: 130,
      mark: { type: 'line', interpolate: 'step-after', strokeWidth: 2 },
      encoding: {
        x,
        y: { field, type: 'quantitative', title },
        color: { ...colour, legend: { orient: 'top' } },
      },
    }) as const;
  return {
    name: 'scaling-cycle',
    alt: 'Records that wait, and pods of the Deployment, from a burst until it is worked off',
    chart: { data: { values }, vconcat: [panel('replicas', 'pods'), panel('lag', 'records that wait')] },
  };
}
