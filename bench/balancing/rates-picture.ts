import type { LayerSpec } from 'vega-lite/types_unstable/spec/layer.js';
import { COLOURS, type Picture } from '../picture.ts';

export interface Rates {
  label: string;
  /** The number of events in each second since the beginning. */
  values: { second: number; rate: number }[];
}

const STEP_MS = 500;

/**
 * Counts events per second.
 * @param times epoch ms of the events
 */
export function rates(times: number[], since: number): Rates['values'] {
  const counts = new Map<number, number>();
  for (const at of times) {
    const step = Math.floor((at - since) / STEP_MS);
    counts.set(step, (counts.get(step) ?? 0) + 1);
  }
  const last = Math.max(0, ...counts.keys());
  return Array.from({ length: last + 1 }, (_, step) => ({
    second: (step * STEP_MS) / 1_000,
    rate: ((counts.get(step) ?? 0) * 1_000) / STEP_MS,
  }));
}

export interface RatesOptions {
  alt: string;
  /** The title of the vertical axis. */
  title: string;
  series: Rates[];
  reference?: { value: number; label: string };
  logarithmic?: boolean;
}

/** Draws a line for each side, with events a second over time. */
export function ratesPicture(name: string, { alt, title, series, reference, logarithmic }: RatesOptions): Picture {
  const labels = series.map(({ label }) => label);
  const { ours, first, second, third } = COLOURS;
  return {
    name,
    alt,
    chart: {
      data: { values: series.flatMap(({ label, values }) => values.map((value) => ({ label, ...value }))) },
      width: 620,
      height: 240,
      layer: [
        {
          mark: { type: 'line', strokeWidth: 2, interpolate: 'step-after' },
          encoding: {
            x: { field: 'second', type: 'quantitative', title: 'seconds' },
            y: { field: 'rate', type: 'quantitative', title, scale: { type: logarithmic ? 'symlog' : 'linear' } },
            color: {
              field: 'label',
              type: 'nominal',
              title: null,
              scale: { domain: labels, range: [ours, first, second, third] },
              legend: { orient: 'top' },
            },
          },
        },
        ...(reference ? markReference(reference) : []),
      ],
    },
  };
}

function markReference(reference: { value: number; label: string }): LayerSpec<string>['layer'] {
  const y = { field: 'value', type: 'quantitative' } as const;
  const data = { values: [reference] };
  return [
    { data, mark: { type: 'rule', strokeDash: [4, 4], color: COLOURS.quiet }, encoding: { y } },
    {
      data,
      mark: { type: 'text', align: 'right', dy: -7, x: 'width', color: COLOURS.quiet },
      encoding: { y, text: { field: 'label' } },
    },
  ];
}
