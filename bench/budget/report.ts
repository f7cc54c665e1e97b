import { isRise, type Deviation } from './compare.ts';
import { COLUMNS, HEADINGS, type Column, type Sample } from './counts.ts';
import { formatCount, nameOf, type RowKey } from './table.ts';

const LISTED = 10;
const WIDTH = 150;

/** Lists where a call's work of one kind comes from, the largest part first. */
function listOrigins(call: Sample, column: Column): string[] {
  return [...call]
    .map(([origin, counts]) => ({ origin, count: counts[column] ?? 0 }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .map(({ origin, count }) => `${formatCount(count).padStart(10)}  ${origin}`);
}

/** Says which counts of a row are off, and where most of a count that rose comes from. */
export function describeDeviations(row: RowKey, deviations: Deviation[], call: Sample): string[] {
  return deviations.flatMap((deviation) => {
    const { column, allowed, measured } = deviation;
    const change = `${isRise(deviation) ? 'rose' : 'fell'} from ${formatCount(allowed)} to ${formatCount(measured)}`;
    const origins = isRise(deviation) ? listOrigins(call, column).slice(0, LISTED) : [];
    return [`❌ ${nameOf(row)}: ${HEADINGS[column]} ${change}`, ...origins.map((line) => line.slice(0, WIDTH))];
  });
}

/** Lists the origins of all the work of a call. */
export function describeCall(row: RowKey, call: Sample): string[] {
  return COLUMNS.flatMap((column) => {
    const origins = listOrigins(call, column);
    return origins.length > 0 ? [`${nameOf(row)}: ${HEADINGS[column]} of one call`, ...origins] : [];
  });
}
