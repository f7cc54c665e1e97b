import type { Notes } from '@tradewind/core/commands/runtime/backlog/rows.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import { hasWork, type Generations } from '@tradewind/core/views/rebuild/generations.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import type { DurableViews } from '@tradewind/core/views/store/memory/store.ts';
import { finalVersionOf } from '../releases/plan.ts';
import type { Simulation } from '../runtime/simulation.ts';

/**
 * Lists the work that is in flight in outboxes, queues, the log and views. Timers and parked records are not counted.
 */
export function* pendingWork(simulation: Simulation): Generator<string> {
  for (const replica of simulation.replicasDown) yield `${replica.name} is not up`;
  yield* pendingInOutboxes(simulation);
  yield* pendingInQueues(simulation);
  yield* pendingInGroups(simulation);
  yield* pendingRebuilds(simulation);
  yield* simulation.driven?.pendingWork?.() ?? [];
}

function* pendingInOutboxes({ system, durable }: Simulation): Generator<string> {
  for (const name of system.targets.stores) {
    const { store } = durable.of(name);
    for (const [lane, size] of Object.entries({ log: store.waitingEvents().length, tasks: store.outbox.tasks.size }))
      if (size > 0) yield `${name} has ${size} rows in its outbox for ${lane}`;
  }
}

function* pendingInQueues({ system, durable, clock }: Simulation): Generator<string> {
  for (const { name } of system.services)
    for (const [queue, { rows }] of durable.of(name).store.backlogs) {
      if (rows.size === 0) continue;
      const error = rows
        .values()
        .map(({ notes }) => (notes as Notes).error)
        .find(Boolean);
      yield `${queue} has ${rows.size} in its backlog${error ? ` (${error})` : ''}`;
    }
  for (const queue of durable.tasks.queues.values()) {
    const { ready, unsettled: inHand, retrying } = queue.depth(clock.now());
    if (ready + inHand + retrying > 0)
      yield `${queue.name} has ${ready} ready, ${inHand} in flight, ${retrying} retrying`;
  }
}

function* pendingInGroups({ durable, readers, plan }: Simulation): Generator<string> {
  // A release leaves behind the groups, and the topics of a group, that only the other version has.
  const isLeft = (place: string) => readers.get(place)?.has(finalVersionOf(plan)) === false;
  for (const [name, group] of durable.log.groups)
    for (const { topic, partition, position } of group.leases.values()) {
      const { next } = durable.log.partition({ topic, partition });
      if (position < next && !isLeft(`${name} ${topic}`))
        yield `${name} is at ${position} of ${next} in ${topic}/${partition}`;
    }
}

function* pendingRebuilds({ system, durable }: Simulation): Generator<string> {
  for (const { name, parts } of system.services)
    for (const view of parts.filter(isView)) {
      const generations = generationsOf(durable, name, view);
      if (generations?.live === undefined || hasWork(generations)) yield `the view ${name}.${view.name} is being built`;
    }
}

/** Lists the consumer groups that have parked records, with the keys that wait to be redriven. */
export function parkedKeysByGroup({ system, durable }: Simulation): { group: string; keys: string[] }[] {
  return system.targets.groups
    .filter(({ parks }) => parks)
    .map(({ name: group, service }) => ({ group, keys: [...durable.of(service).lot.group(group).keys.keys()] }))
    .filter(({ keys }) => keys.length > 0);
}

export function generationsOf(durable: SystemMemory, service: string, view: View): Generations | undefined {
  const kept = durable.of(service).ports.get(viewStore) as DurableViews | undefined;
  const stored = kept?.catalogues.get(view.storedAs)?.get(view.version);
  return stored === undefined ? undefined : (JSON.parse(stored) as { notes: Generations }).notes;
}
