import { COLOURS, type Picture } from '../picture.ts';
import { summarize } from '../statistics.ts';

export interface BarsOptions {
  alt: string;
  unit: string;
  /** The values of each bar, one for each run, keyed by its label. The first bar is ours. */
  bars: Record<string, number[]>;
}

type Colouring = { condition: { test: string; value: string }; value: string };

/** Draws a bar for each side, and ours in its colour. */
export function bars(name: string, { alt, unit, bars: given }: BarsOptions): Picture {
  const sides = Object.entries(given).map(([label, values], at) => ({ label, values, ours: at === 0 }));
  const color = { condition: { test: 'datum.ours', value: COLOURS.ours }, value: '#b0b0b0' };
  return { name, alt, chart: drawBars(unit, sides, color) };
}

/** Draws each bar at the median of its values, with a line from their minimum to their maximum. */
export function drawBars(title: string, bars: { label: string; values: number[] }[], color: Colouring) {
  const y = { field: 'label', type: 'nominal', title: null, sort: null } as const;
  const x = (field: string) => ({ field, type: 'quantitative' }) as const;
  return {
    data: { values: bars.map(({ values, ...bar }) => ({ ...bar, ...summarize(values) })) },
    width: 460,
    height: { step: 30 },
    layer: [
      { mark: { type: 'bar', height: 18 } as const, encoding: { y, x: { ...x('median'), title }, color } },
      { mark: { type: 'rule', strokeWidth: 1.5 } as const, encoding: { y, x: x('min'), x2: { field: 'max' } } },
      {
        mark: { type: 'text', align: 'left', dx: 8 } as const,
        encoding: { y, x: x('max'), text: { ...x('median'), format: '.3~r' } },
      },
    ],
  };
}
