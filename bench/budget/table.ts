import { COLUMNS, HEADINGS, type Column } from './counts.ts';

/** Where a row is measured. */
export const SETUPS = ['serve', 'services', 'services, 48 partitions'] as const;
export type Setup = (typeof SETUPS)[number];

export interface Cell {
  count: number;
  /** Whether the count depends on the machine's speed. The table marks it with a tilde. */
  isTimed: boolean;
}

export interface RowKey {
  feature: string;
  setup: Setup;
  size: number;
}

export interface Row extends RowKey {
  cells: Partial<Record<Column, Cell>>;
  /** Why a count of the row was last raised. */
  why: string;
}

export const nameOf = ({ feature, setup, size }: RowKey) => `${feature} (${setup}, ${size}×)`;

const toLine = (cells: string[]) => `| ${cells.join(' | ')} |`;
const HEAD = [
  toLine(['feature', 'as', 'size', ...Object.values(HEADINGS), 'why it rose']),
  toLine(['---', '---', '--:', ...COLUMNS.map(() => '--:'), '---']),
];

/** Rounds to three digits, but to no more than three decimals and no less than whole numbers. */
export function formatCount(count: number): string {
  const decimals = count >= 100 ? 0 : count >= 10 ? 1 : count >= 0.1 ? 2 : 3;
  return count.toLocaleString('en', { maximumFractionDigits: decimals });
}

/** Formats rows as a table in Markdown. The features stay in the order in which they first come. */
export function formatTable(rows: Row[]): string {
  const formatCell = (cell?: Cell) => (cell ? `${cell.isTimed ? '~' : ''}${formatCount(cell.count)}` : '');
  const bySetup = (a: Row, b: Row) => SETUPS.indexOf(a.setup) - SETUPS.indexOf(b.setup) || a.size - b.size;
  const sorted = [...Map.groupBy(rows, ({ feature }) => feature).values()].flatMap((each) => each.sort(bySetup));
  const lines = sorted.map(({ feature, setup, size, cells, why }) => {
    const counts = COLUMNS.map((column) => formatCell(cells[column]));
    return toLine([feature, setup, `${size}×`, ...counts, why.replace(/[\s|]+/g, ' ')]);
  });
  return `${[...HEAD, ...lines].join('\n')}\n`;
}

/** Reads what `formatTable` has written, also after an edit by hand. @throws Error that names a malformed line */
export function parseTable(text: string): Row[] {
  return text.trim().split('\n').slice(HEAD.length).map(parseRow);
}

function parseRow(line: string): Row {
  const [, feature = '', named, size = '', ...rest] = line.split('|').map((each) => each.trim());
  const setup = SETUPS.find((each) => each === named);
  const counts = rest.slice(0, COLUMNS.length);
  if (!setup || !/^\d+×$/.test(size) || rest.length !== COLUMNS.length + 2 || !counts.every(isCount))
    throw new Error(`This is no row of the budget: ${line}`);
  const cells: Row['cells'] = {};
  for (const [at, column] of COLUMNS.entries()) {
    const text = counts[at];
    if (text) cells[column] = { count: Number(text.replace(/[~,]/g, '')), isTimed: text.startsWith('~') };
  }
  return { feature, setup, size: parseInt(size), cells, why: rest[COLUMNS.length] ?? '' };
}

const isCount = (text: string) => /^(~?\d[\d,]*(\.\d+)?)?$/.test(text);
