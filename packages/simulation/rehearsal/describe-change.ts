import { inspect, isDeepStrictEqual } from 'node:util';
import { formatValue } from '../story/format.ts';
import { changesBetween } from './changes.ts';

/** The most characters of a value or of a differing stretch, and the equal characters that are shown on each side of it. */
const WIDTH = 60;
const CONTEXT = 20;

/**
 * Shows the part in which two values differ, on one line.
 * @param place the path to the values, from which the paths of their parts go on.
 */
export function describeChange(before: unknown, after: unknown, place: string): string {
  if (typeof before === 'string' && typeof after === 'string') return describeTexts(before, after, formatWhole);
  if (Array.isArray(before) && Array.isArray(after)) return describeLists(before, after, place);
  if (before instanceof Map && after instanceof Map) return describeMembers([...before.keys()], [...after.keys()]);
  if (before instanceof Set && after instanceof Set) return describeMembers([...before], [...after]);
  return describeTexts(formatWhole(before), formatWhole(after), (text) => text);
}

function formatWhole(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 5, maxArrayLength: 1_000, sorted: true });
}

/** Counts the items that two sequences share at their start, and of the rest those that they share at their end. */
function countShared<Item>(one: ArrayLike<Item>, other: ArrayLike<Item>): { head: number; tail: number } {
  const most = Math.min(one.length, other.length);
  let [head, tail] = [0, 0];
  while (head < most && isDeepStrictEqual(one[head], other[head])) head += 1;
  while (head + tail < most && isDeepStrictEqual(one[one.length - 1 - tail], other[other.length - 1 - tail])) tail += 1;
  return { head, tail };
}

function describeTexts(before: string, after: string, format: (text: string) => string): string {
  if (Math.max(before.length, after.length) <= WIDTH) return `${format(before)} → ${format(after)}`;
  const [one, other] = [Array.from(before), Array.from(after)];
  const { head, tail } = countShared(one, other);
  const from = Math.max(0, head - CONTEXT);
  const excerptOf = (all: string[]) => {
    const to = Math.min(all.length - tail + CONTEXT, head + WIDTH);
    return `${from > 0 ? '…' : ''}${format(all.slice(from, to).join(''))}${to < all.length ? '…' : ''}`;
  };
  return `${excerptOf(one)} → ${excerptOf(other)}${from > 0 ? `, from character ${head + 1}` : ''}`;
}

/** Describes two lists of different lengths by the items that only one has, or else by the first items that differ. */
function describeLists(before: unknown[], after: unknown[], place: string): string {
  const { head, tail } = countShared(before, after);
  const [lost, gained] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const lengths = `${before.length} → ${after.length} items`;
  if (lost.length === 0 || gained.length === 0) return `${lengths}, ${describeExchange(lost, gained)} at index ${head}`;
  const [first] = changesBetween(lost[0], gained[0], `${place}[${head}]`);
  return first ? `${lengths}, ${first.place}: ${describeChange(first.before, first.after, first.place)}` : lengths;
}

/** Describes two sets, or the keys of two maps. */
function describeMembers(before: unknown[], after: unknown[]): string {
  const without = (all: unknown[], others: unknown[]) => {
    const known = new Set(others.map(formatWhole));
    return all.filter((member) => !known.has(formatWhole(member)));
  };
  const exchange = describeExchange(without(before, after), without(after, before));
  return exchange || describeTexts(formatWhole(before), formatWhole(after), (text) => text);
}

function describeExchange(lost: unknown[], gained: unknown[]): string {
  const told = Object.entries({ loses: lost, gains: gained }).filter(([, items]) => items.length > 0);
  return told.map(([verb, items]) => `${verb} ${formatValue(items, WIDTH)}`).join(' and ');
}
