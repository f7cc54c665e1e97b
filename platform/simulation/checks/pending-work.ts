import type { Simulation } from '../runtime/simulation.ts';

/** What keeps the platform from being at rest; empty when no store, log or queue has anything in flight. */
export function* pendingWork(simulation: Simulation): Generator<string> {
  for (const replica of simulation.replicas) if (!replica.running?.handler) yield `${replica.name} is not up`;
  yield* pendingInStores(simulation);
  yield* pendingInQueues(simulation);
  yield* pendingInGroups(simulation);
  yield* pendingRebuild(simulation);
}

function* pendingInStores({ durable }: Simulation): Generator<string> {
  for (const [name, { outbox, timers }] of Object.entries(durable.stores)) {
    for (const lane of ['log', 'tasks'] as const)
      if (outbox[lane].size > 0) yield `${name} has ${outbox[lane].size} rows in its outbox for ${lane}`;
    for (const timer of timers.values())
      if (!isCompensationFailed(timer.data)) yield `${name} waits for timer ${timer.id}`;
  }
}

function* pendingInQueues({ durable, clock }: Simulation): Generator<string> {
  for (const queue of durable.tasks.queues.values()) {
    const { ready, unsettled: inHand, retrying } = queue.depth(clock.now());
    if (ready + inHand + retrying > 0)
      yield `${queue.name} has ${ready} ready, ${inHand} in flight, ${retrying} retrying`;
  }
}

function* pendingInGroups({ durable }: Simulation): Generator<string> {
  for (const [name, group] of durable.log.groups)
    for (const { topic, partition, position } of group.leases.values()) {
      const { next } = durable.log.partition({ topic, partition });
      if (position < next) yield `${name} is at ${position} of ${next} in ${topic}/${partition}`;
    }
}

function* pendingRebuild({
  durable: {
    history: {
      kept: {
        state: { state, error },
      },
    },
  },
}: Simulation): Generator<string> {
  if (state === 'running' || state === 'discarding')
    yield `the rebuild is ${state}${error ? `, waiting after ${error.code}` : ''}`;
}

/** Orders whose compensation failed: their saga waits for an operator. */
export function compensationFailedOrders({ durable }: Simulation): string[] {
  return [...durable.stores.orders.timers.values()]
    .filter(({ data }) => isCompensationFailed(data))
    .map(({ id }) => id);
}

function isCompensationFailed(data: unknown): boolean {
  return (data as { parked?: object }).parked !== undefined;
}

/** Consumer groups that have parked records, with the orders of these: they wait for an operator. */
export function parkedKeysByGroup({ durable }: Simulation): { group: string; keys: string[] }[] {
  return Object.entries(durable.parkingLots)
    .map(([group, lot]) => ({ group, keys: [...lot.group(group).keys.keys()] }))
    .filter(({ keys }) => keys.length > 0);
}
