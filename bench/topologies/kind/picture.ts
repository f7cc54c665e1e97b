import { COLOURS, type Picture } from '../../picture.ts';
import { summarize } from '../../statistics.ts';

export interface Panel {
  /** The title of the panel's axis, with the unit. */
  title: string;
  /** Each bar has one value for each turn. */
  bars: { label: string; values: number[]; isMonolith?: boolean }[];
}

/** Draws panels below each other, each with its own scale. A bar is a median, and its line the range of the turns. */
export function barPanels(name: string, alt: string, panels: Panel[]): Picture {
  const y = { field: 'label', type: 'nominal', title: null, sort: null } as const;
  const x = (field: string) => ({ field, type: 'quantitative' }) as const;
  const color = { condition: { test: 'datum.isMonolith', value: COLOURS.first }, value: COLOURS.ours };
  const vconcat = panels.map(({ title, bars }) => ({
    data: { values: bars.map(({ values, ...bar }) => ({ ...bar, ...summarize(values) })) },
    width: 420,
    height: { step: 26 },
    layer: [
      { mark: { type: 'bar', height: 16 } as const, encoding: { y, x: { ...x('median'), title }, color } },
      { mark: { type: 'rule', strokeWidth: 1.5 } as const, encoding: { y, x: x('min'), x2: { field: 'max' } } },
      {
        mark: { type: 'text', align: 'left', dx: 8 } as const,
        encoding: { y, x: x('max'), text: { ...x('median'), format: '.3~r' } },
      },
    ],
  }));
  return { name, alt, chart: { vconcat } };
}

export function podsLabel(count: number): string {
  return count === 1 ? '1 pod' : `${count} pods`;
}
