import { COLOURS, type Picture } from '../picture.ts';

export interface Point {
  label: string;
  second: number;
  value: number;
}

/** A fault during the recording, which is marked in each panel. */
export interface Incident {
  label: string;
  from: number;
  to: number;
}

const WIDTH = 330;
/** About how many characters fit into a line of a legend. */
const CHARACTERS = 66;
const RANGE = [COLOURS.ours, COLOURS.first, COLOURS.second, COLOURS.third, '#e69f00', COLOURS.quiet];

/** Panels of a dashboard beside each other, all over the same time. */
export function panelsPicture(
  name: string,
  { alt, panels, incidents }: { alt: string; panels: { title: string; points: Point[] }[]; incidents: Incident[] },
): Picture {
  const x = { field: 'second', type: 'quantitative', title: 'seconds' } as const;
  const spans = {
    data: { values: incidents },
    mark: { type: 'rect', color: '#f2f2f2' },
    encoding: { x: { field: 'from', type: 'quantitative' }, x2: { field: 'to' } },
  } as const;
  const names = {
    data: { values: incidents },
    mark: { type: 'text', align: 'left', y: -6, fontSize: 10, color: COLOURS.quiet },
    encoding: { x: { field: 'from', type: 'quantitative' }, text: { field: 'label' } },
  } as const;
  return {
    name,
    alt,
    chart: {
      columns: 2,
      concat: panels.map(({ title, points }) => ({
        title: { text: title, anchor: 'start', fontSize: 13, offset: 14 },
        width: WIDTH,
        height: 130,
        layer: [
          spans,
          {
            data: { values: points },
            mark: { type: 'line', strokeWidth: 1.8 },
            encoding: {
              x,
              y: { field: 'value', type: 'quantitative', title: null, axis: { tickCount: 4 } },
              color: {
                field: 'label',
                type: 'nominal',
                title: null,
                scale: { range: RANGE },
                legend: { orient: 'bottom', columns: legendColumns(points), labelFontSize: 10, labelLimit: WIDTH },
              },
            },
          },
          names,
        ],
      })),
      resolve: { scale: { color: 'independent' } },
    },
  };
}

/** Returns the number of legend columns that still show the longest label whole, up to three. */
function legendColumns(points: Point[]): number {
  const longest = points.reduce((most, { label }) => Math.max(most, label.length), 1);
  return Math.min(Math.max(Math.floor(CHARACTERS / longest), 1), 3);
}
