import type { QueueDepth } from './port.ts';

export type Waiting = { queue: string; commands: number };

/** Counts the commands that have left their queues to wait in a database as `retrying`. */
export function addWaiting(depths: QueueDepth[], waiting: Waiting[]): QueueDepth[] {
  const counts = new Map(waiting.map(({ queue, commands }) => [queue, commands]));
  return depths.map((depth) =>
    depth.retrying === null ? depth : { ...depth, retrying: depth.retrying + (counts.get(depth.queue) ?? 0) },
  );
}
