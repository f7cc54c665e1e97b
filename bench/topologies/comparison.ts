import { figure } from '../pages/figures.ts';
import { COLOURS, type Picture } from '../picture.ts';
import { row, type BenchmarkRow, type Measured } from '../result.ts';
import { summarize } from '../statistics.ts';
import { MONOLITH } from './topology.ts';
import type { Checked, Sides } from './trial.ts';

/** One figure of both sides, with a value for each turn. */
export interface Comparison extends Omit<Measured, 'ours' | 'peer'>, Sides<number[]> {}

/** Takes one figure from the turns of both sides. Lower is better unless `named` says otherwise. */
export function compare<Turn>(
  turns: Sides<Turn[]>,
  named: Pick<Measured, 'what' | 'unit'> & Partial<Pick<Measured, 'better' | 'noRatio'>>,
  of: (turn: Turn) => number,
): Comparison {
  return { better: 'lower', ...named, monolith: turns.monolith.map(of), services: turns.services.map(of) };
}

export function toRow({ monolith, services, ...named }: Comparison): BenchmarkRow {
  return row({ ...named, ours: services, peer: { name: MONOLITH, values: monolith }, unpaired: true });
}

/** Formats the median of the turns. */
export const middle = (values: number[]): string => figure(summarize(values).median);

export function describeLedgers({ monolith, services }: Sides<Checked<unknown>>): string {
  const [first, second] = [monolith, services].map(({ acknowledged }) => acknowledged.toLocaleString('en'));
  return `At the end the ledger held, with nothing in flight, for all acknowledged orders: ${first} of the monolith and ${second} of the services.`;
}

export interface Bar {
  panel: string;
  label: string;
  side: string;
  values: number[];
}

export function toBars({ monolith, services }: Sides<number[]>, panel: string, label = ''): Bar[] {
  return [
    { panel, label, side: MONOLITH, values: monolith },
    { panel, label, side: 'services', values: services },
  ];
}

interface BarOptions extends Omit<Picture, 'chart'> {
  bars: Bar[];
  columns: number;
  /** The title of an axis that all panels share. Without it, each panel has a scale of its own. */
  sharedAxis?: string;
}

/** Draws the medians as bars, and the range of the turns as a line on each. The first side gets the monolith's colour. */
export function barPicture({ bars, columns, sharedAxis, ...picture }: BarOptions): Picture {
  const domain = [...new Set(bars.map(({ side }) => side))];
  const x = (field: string) =>
    ({ field, type: 'quantitative', title: sharedAxis ?? null, axis: { tickCount: 4 } }) as const;
  return {
    ...picture,
    chart: {
      data: { values: bars.map(({ values, ...bar }) => ({ ...bar, ...summarize(values) })) },
      facet: { field: 'panel', type: 'nominal', title: null, sort: [...new Set(bars.map(({ panel }) => panel))] },
      columns,
      align: 'all',
      resolve: { scale: { x: sharedAxis === undefined ? 'independent' : 'shared' } },
      spec: {
        width: sharedAxis === undefined ? 270 : 200,
        height: { step: 18 },
        encoding: {
          y: {
            field: 'label',
            type: 'nominal',
            title: null,
            sort: null,
            axis: { ticks: false, domain: false, labelPadding: 6 },
          },
          yOffset: { field: 'side', type: 'nominal', sort: domain },
        },
        layer: [
          {
            mark: 'bar',
            encoding: {
              x: x('median'),
              color: {
                field: 'side',
                type: 'nominal',
                title: null,
                scale: { domain, range: [COLOURS.first, COLOURS.ours] },
                legend: { orient: 'top' },
              },
            },
          },
          { mark: { type: 'rule', strokeWidth: 1.5 }, encoding: { x: x('min'), x2: { field: 'max' } } },
        ],
      },
    },
  };
}
