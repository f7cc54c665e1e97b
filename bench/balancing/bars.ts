import type { Picture } from '../picture.ts';
import { summarize } from '../statistics.ts';

export interface BarsOptions {
  alt: string;
  unit: string;
  /** The values of each bar, one for each run, keyed by its label. The first bar is ours. */
  bars: Record<string, number[]>;
}

/** Draws a bar for each side at the median, with a line from the minimum to the maximum. */
export function bars(name: string, { alt, unit, bars: given }: BarsOptions): Picture {
  const labels = Object.keys(given);
  const values = labels.map((label, at) => ({ label, ours: at === 0, ...summarize(given[label] ?? []) }));
  const y = { field: 'label', type: 'nominal', title: null, sort: labels } as const;
  return {
    name,
    alt,
    chart: {
      data: { values },
      width: 460,
      height: { step: 30 },
      layer: [
        {
          mark: { type: 'bar', height: 18 },
          encoding: {
            y,
            x: { field: 'median', type: 'quantitative', title: unit },
            color: { condition: { test: 'datum.ours', value: '#0072b2' }, value: '#b0b0b0' },
          },
        },
        {
          mark: { type: 'rule', strokeWidth: 1.5 },
          encoding: { y, x: { field: 'min', type: 'quantitative' }, x2: { field: 'max' } },
        },
        {
          mark: { type: 'text', align: 'left', dx: 8 },
          encoding: {
            y,
            x: { field: 'max', type: 'quantitative' },
            text: { field: 'median', type: 'quantitative', format: '.3~r' },
          },
        },
      ],
    },
  };
}
