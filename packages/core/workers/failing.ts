import type { WorkerReport } from './runtime/schemas.ts';

/** Most failures have passed before this time. */
const FAILING_FROM_MS = 10_000;

/**
 * Whether commands keep failing while their provider is not known to be down. That points to a bug, or to their data. A browser can
 * import this file.
 */
export function isFailing({ status, waiting }: WorkerReport, now: number): boolean {
  if (status !== 'running' || !waiting?.for.retry) return false;
  return now - Date.parse(waiting.since) >= FAILING_FROM_MS;
}
