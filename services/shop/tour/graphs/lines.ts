/** A line of a graph. A point that is absent is NaN. */
export interface Line {
  name: string;
  values: number[];
}

export type Condition = (value: number) => boolean;

export function above(limit: number): Condition {
  return (value) => value > limit;
}

/** An absent point is not below anything, since a gauge that cannot be read proves nothing. */
export function below(limit: number): Condition {
  return (value) => value < limit;
}

/** A counter has no line before its first count. */
export function none(value: number): boolean {
  return value === 0 || Number.isNaN(value);
}

/** Returns a test of whether some line meets these conditions, one after another. */
export function goes(...conditions: Condition[]): (lines: Line[]) => boolean {
  const countMet = (values: number[]) => values.reduce((met, value) => met + Number(conditions[met]?.(value) ?? 0), 0);
  return (lines) => lines.some(({ values }) => countMet(values) === conditions.length);
}

/** Whether some line is higher at a point than at the one before. */
export function rises(lines: Line[]): boolean {
  return lines.some(({ values }) => values.some((value, at) => value > (values[at - 1] ?? value)));
}

const BARS = '▁▂▃▄▅▆▇█';
const UNITS: Record<string, (value: number) => string> = {
  percentunit: (value) => `${Math.round(100 * value)} %`,
  s: (value) => `${round(value)} s`,
  reqps: (value) => `${round(value)}/s`,
  ops: (value) => `${round(value)}/s`,
};

/** Draws each line as a row of bars, all on one scale from 0, with its highest value. An absent point is a dot. */
export function drawLines(lines: Line[], unit: string): string[] {
  const highestOf = (values: number[]) => Math.max(0, ...values.filter(Number.isFinite));
  const top = highestOf(lines.flatMap(({ values }) => values)) || 1;
  const width = Math.max(...lines.map(({ name }) => name.length));
  const toBar = (value: number) => BARS[Math.ceil((value / top) * (BARS.length - 1))] ?? '·';
  const format = UNITS[unit] ?? round;
  return lines
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
    .map(
      ({ name, values }) => `${name.padEnd(width)}  ${values.map(toBar).join('')}  up to ${format(highestOf(values))}`,
    );
}

function round(value: number): string {
  return String(Number(value.toPrecision(2)));
}
