import { COLUMNS, entriesOf, type Column, type Counts } from './counts.ts';
import type { Row, RowKey } from './table.ts';

/**
 * By how much a count may differ from the table, as a share of it. A slow machine batches more, so a fall has more room.
 * Buffers have more too, since an index gains a level a little earlier in one run than in another.
 */
const TOLERANCE = { rise: 0.1, riseOfBuffers: 0.15, fall: 0.2, timed: 0.35 };
/** A smaller difference is not written to the table, which would otherwise change with each run. */
const NOISE = 0.03;

/** What a call may differ by in any case. Heartbeats and leases add that much to a call that does next to nothing. */
const SLACK: Record<Column, number> = {
  statements: 0.6,
  rows: 0.7,
  wal: 0.35,
  buffers: 5,
  allocated: 0,
  promises: 0,
  requests: 0.6,
  published: 0.4,
  fetched: 0.6,
  messages: 0.4,
};

/** A count that depends on time comes from a long slot, which has this many times the background work. */
const TIMED_SLACKS = 30;

export interface Measured {
  counts: Counts;
  /** How many of the row's things a call has. */
  things: number;
}

export interface Deviation {
  column: Column;
  allowed: number;
  measured: number;
}

export const isRise = ({ allowed, measured }: Deviation) => measured > allowed;

function toleranceOf(deviation: Deviation): number {
  if (!isRise(deviation)) return TOLERANCE.fall;
  return deviation.column === 'buffers' ? TOLERANCE.riseOfBuffers : TOLERANCE.rise;
}

/** Lists the counts that are too far from a row. @param holdsTimed whether the counts with a tilde are compared too */
export function findDeviations(row: Row, { counts, things }: Measured, holdsTimed: boolean): Deviation[] {
  return COLUMNS.flatMap((column) => {
    const { count: allowed, isTimed } = row.cells[column] ?? { count: 0, isTimed: false };
    if (isTimed && !holdsTimed) return [];
    const deviation = { column, allowed, measured: counts[column] ?? 0 };
    const share = isTimed ? TOLERANCE.timed : toleranceOf(deviation);
    const slack = (SLACK[column] * (isTimed ? TIMED_SLACKS : 1)) / things;
    return Math.abs(deviation.measured - allowed) > Math.max(share * allowed, slack) ? [deviation] : [];
  });
}

/**
 * Returns a row with the measured counts. A count that fell is always taken. One that rose is taken only with a reason,
 * so that many small rises cannot add up unseen.
 * @param holdsTimed whether the counts with a tilde may change too
 */
export function updateRow(row: Row, { counts, things }: Measured, why: string, holdsTimed: boolean): Row {
  const updated = { ...row, cells: { ...row.cells } };
  const held = entriesOf(counts).filter(([column]) => holdsTimed || !row.cells[column]?.isTimed);
  for (const [column, count] of held) {
    const cell = row.cells[column];
    if (!cell) {
      updated.cells[column] = { count, isTimed: false };
      continue;
    }
    const isNoise = Math.abs(count - cell.count) <= Math.max(NOISE * cell.count, SLACK[column] / things / 2);
    const hasRisen = count > cell.count;
    if (isNoise || (hasRisen && !why)) continue;
    updated.cells[column] = { ...cell, count };
    if (hasRisen) updated.why = why;
  }
  return updated;
}

/** Returns a new row with these counts. */
export function toRow(key: RowKey, counts: Counts): Row {
  const cells: Row['cells'] = {};
  for (const [column, count] of entriesOf(counts)) cells[column] = { count, isTimed: false };
  return { ...key, cells, why: '' };
}
