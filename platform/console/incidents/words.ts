// A browser can import this file.

export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}

/** @param time in RFC 3339 format */
export function ageOf(time: string, now: number): string {
  return formatAge(now - Date.parse(time));
}

/** Formats a count such as `3 events`, or `100+ events` if there may be more. */
export function counted(count: number, noun: string, isLeast = false): string {
  return `${count.toLocaleString('en-US')}${isLeast ? '+' : ''} ${noun}${count === 1 && !isLeast ? '' : 's'}`;
}

export function firstLineOf(text: string): string {
  return text.replace(/\n.*/s, '');
}

/** Returns the service of a queue, a consumer group, a view or a message. */
export function serviceOf(name: string): string {
  return name.replace(/\..*/s, '');
}
