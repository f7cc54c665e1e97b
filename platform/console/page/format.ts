export function formatCount(n: number | null | undefined): string {
  return n === undefined || n === null ? '–' : n.toLocaleString();
}

/** Formats a count such as `3 events`, for a noun whose plural ends in s. */
export function countOf(n: number, noun: string): string {
  return `${formatCount(n)} ${noun}${n === 1 ? '' : 's'}`;
}

export function formatRate(perSecond: number): string {
  return `${perSecond.toLocaleString(undefined, { maximumFractionDigits: perSecond < 10 ? 1 : 0 })}/s`;
}

export function formatTime(time: string | number): string {
  const date = new Date(time);
  return dayOf(date) + date.toLocaleTimeString();
}

/** Formats a time with milliseconds, to tell apart events within one second. */
export function formatExactTime(time: string | number): string {
  const date = new Date(time);
  const digits = { hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 } as const;
  return dayOf(date) + date.toLocaleTimeString(undefined, digits);
}

function dayOf(date: Date): string {
  return date.toDateString() === new Date().toDateString() ? '' : `${date.toLocaleDateString()} `;
}

const UNITS: [unit: string, ms: number][] = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
];

export function formatDuration(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms >= each) ?? ['ms', 1];
  return `${(ms / size).toLocaleString(undefined, { maximumFractionDigits: 1 })} ${unit}`;
}
