import type { Continuity } from '@tradewind/event-store/continuity/port.ts';
import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { memoryContinuity } from '@tradewind/event-store/memory/continuity.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { faultyStore } from '../ports/store.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';

type Store = EventStore & Outbox;

/**
 * Creates the port by which a process detects that its database was restored. Commits through this port are checked
 * against writing before the recovery, and recorded for the checks at the end of the run.
 */
export function faultyContinuity(
  simulation: Simulation,
  process: SimulatedProcess,
  store: Store,
  service: string,
): Continuity {
  const continuity = memoryContinuity(
    watchCommits(simulation, store, service),
    simulation.restores.identityOf(service),
  );
  const { identify } = portOperations(`store:${service}`, { reading: ['identify'], changing: [] });
  const callPort = createPortCaller(process);
  return {
    checkEveryMs: simulation.plan.checkEveryMs,
    identify: () => callPort(identify, () => continuity.identify()),
    bind: (run) => faultyStore(simulation, process, continuity.bind(run), service),
  };
}

/** Whether a store lacks published events that a restore has removed, or the recovery that brings them back has not ended. */
export function isBehind({ restores, durable }: Simulation, service: string): boolean {
  if (!restores.behind.has(service)) return false;
  const { events, levels } = durable.of(service).store;
  const stored = new Set(events.map(({ event }) => event.id));
  const lacks = restores.removed.some(
    (each) => each.service === service && each.wasPublished && !stored.has(each.event.id),
  );
  return lacks || asRecord(levels.get(LEVEL_KINDS.checkpoint.name)?.data).recovering === true;
}

function watchCommits(simulation: Simulation, store: Store, service: string): Store {
  const { restores, breaches, clock } = simulation;
  return {
    ...store,
    async append(writes, effects) {
      const versions = await store.append(writes, effects);
      const eventIds = writes.flatMap(({ events }) => events.map(({ id }) => id));
      if (eventIds.length === 0) return versions;
      for (const id of eventIds) restores.committedAt.set(id, clock.now());
      if (isBehind(simulation, service))
        breaches.push({
          invariant: 'no-write-behind-the-log',
          subject: writes[0]?.stream ?? service,
          detail: `${service} stored ${eventIds.length} events before the recovery`,
        });
      const { response, inbox } = effects ?? {};
      if (inbox)
        restores.handlingCommits.push({
          service,
          message: JSON.stringify([inbox.consumer, inbox.messageId]),
          eventIds,
        });
      if (response) restores.keyedCommits.push({ service, scope: response.scope, key: response.key, eventIds });
      return versions;
    },
  };
}
