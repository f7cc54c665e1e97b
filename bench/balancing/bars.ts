import { COLOURS, type Picture } from '../picture.ts';
import { summarize } from '../statistics.ts';

export interface BarsOptions {
  alt: string;
  unit: string;
  /** The values of each bar, one for each run, keyed by its label. The first bar is ours. */
  bars: Record<string, number[]>;
}

/** Draws a bar for each side at the median of its values, with a line from their minimum to their maximum. Ours has its colour. */
export function bars(name: string, { alt, unit, bars: given }: BarsOptions): Picture {
  const sides = Object.entries(given).map(([label, values], at) => ({ label, ours: at === 0, ...summarize(values) }));
  const color = { condition: { test: 'datum.ours', value: COLOURS.ours }, value: '#b0b0b0' };
  const y = { field: 'label', type: 'nominal', title: null, sort: null } as const;
  const x = (field: string) => ({ field, type: 'quantitative' }) as const;
  const layer = [
    { mark: { type: 'bar', height: 18 } as const, encoding: { y, x: { ...x('median'), title: unit }, color } },
    { mark: { type: 'rule', strokeWidth: 1.5 } as const, encoding: { y, x: x('min'), x2: { field: 'max' } } },
    {
      mark: { type: 'text', align: 'left', dx: 8 } as const,
      encoding: { y, x: x('max'), text: { ...x('median'), format: '.3~r' } },
    },
  ];
  return { name, alt, chart: { data: { values: sides }, width: 460, height: { step: 30 }, layer } };
}
