// A browser can import this file.

/** What the commands of a worker can wait for, in words that follow "for". */
export const WAITS = {
  pause: 'the end of a pause',
  provider: 'the provider',
  retry: 'a retry',
  limit: 'a limit or an earlier command',
  earlier: 'an earlier command of their stream',
  process: 'a free process',
  call: 'another call',
  suspects: 'the trials of suspects',
  server: 'a server',
} as const;

export type Wait = keyof typeof WAITS;

/** Says what commands wait for, the most first, as in "30 for a retry, 2 for a server". */
export function describeWaits(counts: Partial<Record<Wait, number>>, format: (count: number) => string): string {
  const sorted = (Object.entries(counts) as [Wait, number][]).sort(([, a], [, b]) => b - a);
  return sorted.map(([wait, count]) => `${format(count)} for ${WAITS[wait] ?? wait}`).join(', ');
}
