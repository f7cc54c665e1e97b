import type { QueueDepth } from '../port.ts';
import { deadQueue, movesExchange, ownerOfRetryQueue } from './layout.ts';
import type { ListedQueue, ManagementApi } from './management.ts';
import type { RequestChannel } from './request-channel.ts';
import type { TopologyClient } from './topology-client.ts';

interface Options {
  topologies: TopologyClient;
  /** The channels on which queues are counted, concurrently. */
  requestChannels: readonly RequestChannel[];
  management?: ManagementApi;
  /** Counts the unsettled deliveries that this client has from a queue. */
  unsettled(queue: string): number;
}

/** A queue's message count: `null` if the queue has no leader that could count, and undefined if it does not exist. */
type Count = number | null | undefined;

/**
 * Returns the depth of each queue. Queues that this client declared or consumes are counted by a passive declaration,
 * which some servers allow only to users who may create and delete the queue. Other queues, and other clients'
 * unsettled deliveries, need the management API. Without that API they are left out, and a queue without a leader seems
 * empty.
 */
export async function readQueueDepths({
  topologies,
  requestChannels,
  management,
  unsettled,
}: Options): Promise<QueueDepth[]> {
  const listed = new Map((await management?.listQueues())?.map((queue) => [queue.name, queue]));
  const queues = new Set([
    ...topologies.queues.keys(),
    ...[...listed.values()].filter(isTaskQueue).map(({ name }) => name),
  ]);
  const retryQueues = retryQueuesByOwner(topologies, listed);
  const partsOf = (queue: string): string[] => [queue, deadQueue(queue), ...(retryQueues.get(queue) ?? [])];
  const counted = await countMessages([...topologies.queues.keys()].flatMap(partsOf), requestChannels, listed);
  const countOf = (name: string, owner: string): Count => {
    const queue = listed.get(name);
    const known = topologies.queues.has(owner);
    if (known ? !counted.has(name) : !queue) return undefined;
    if (queue && !queue.messages) return null;
    return known ? counted.get(name) : queue?.messages?.ready;
  };
  return [...queues].sort().flatMap((queue) => {
    const ready = countOf(queue, queue);
    if (ready === undefined) return [];
    return [
      {
        queue,
        ready,
        unsettled: ready === null ? null : Math.max(unsettled(queue), listed.get(queue)?.messages?.unacknowledged ?? 0),
        retrying: sum((retryQueues.get(queue) ?? []).map((name) => countOf(name, queue))),
        dead: sum([countOf(deadQueue(queue), queue)]),
      },
    ];
  });
}

export async function countDeadLetters(
  queues: readonly string[],
  requestChannels: readonly RequestChannel[],
): Promise<Map<string, number>> {
  const counted = await countMessages(queues.map(deadQueue), requestChannels, new Map());
  return new Map(queues.map((queue) => [queue, counted.get(deadQueue(queue)) ?? 0]));
}

function isTaskQueue({ name, arguments: { 'x-dead-letter-exchange': exchange } }: ListedQueue): boolean {
  return exchange === movesExchange(name);
}

/** Adds up counts. The sum is unknown if any of them is. */
function sum(counts: Count[]): number | null {
  return counts.reduce<number | null>(
    (total, count) => (total === null || count === null ? null : total + (count ?? 0)),
    0,
  );
}

function retryQueuesByOwner(
  { retryQueues }: TopologyClient,
  listed: ReadonlyMap<string, ListedQueue>,
): ReadonlyMap<string, string[]> {
  const owners = new Map(retryQueues.map(({ name, queue }): [string, string | undefined] => [name, queue]));
  for (const name of listed.keys()) owners.set(name, ownerOfRetryQueue(name));
  const byOwner = new Map<string, string[]>();
  for (const [name, owner] of owners)
    if (owner !== undefined) byOwner.set(owner, [...(byOwner.get(owner) ?? []), name]);
  return byOwner;
}

/** Messages in each queue; those that do not exist are left out. */
async function countMessages(
  names: string[],
  requestChannels: readonly RequestChannel[],
  listed: ReadonlyMap<string, ListedQueue>,
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const left = [...names];
  await Promise.all(
    requestChannels.map(async (requests) => {
      for (let name = left.shift(); name !== undefined; name = left.shift()) {
        const queue = name;
        const found = await requests.find((channel) => channel.checkQueue(queue));
        if (found === 'locked') counts.set(queue, listed.get(queue)?.messages?.ready ?? 0);
        else if (found) counts.set(queue, found.messageCount);
      }
    }),
  );
  return counts;
}
