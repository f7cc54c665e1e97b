import type { QueueDepth } from './port.ts';

/** Picks the numbers of some queues' dead letters from the depths of all. */
export function deadCountsIn(depths: QueueDepth[], queues: readonly string[]): Map<string, number> {
  const dead = new Map(depths.map((each) => [each.queue, each.dead]));
  return new Map(queues.map((queue) => [queue, dead.get(queue) ?? 0]));
}
