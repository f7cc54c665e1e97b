import { POLL_EVERY_MS } from '@tradewind/core/services/runtime/follow-positions.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import type { StoredEvent } from '@tradewind/event-store/memory/durable.ts';
import { decodeMessage } from '@tradewind/log/message.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { describeFault } from '../faults/describe-fault.ts';
import { takeSnapshot } from '../faults/snapshot.ts';
import type { Disaster, Fault } from '../plan/faults.ts';
import type { Dependency } from '../plan/targets.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultSource } from '../runtime/trace.ts';
import { recover, retryRequests, type OperatorContext } from './operator.ts';

type Restore = Extract<Disaster, { kind: 'database-restored' }>;

/** A database is down for at least this long during a restore. That outlasts any call that no fault slows down. */
const REPLACING_MS = 150;
const POLL_MS = 5;

/**
 * Plays a data loss, from the backup to the recovery. Losses happen one after another: if a database and the log lost
 * the same events at once, no copy would be left to recover from.
 */
export function injectDisaster(disaster: Fault & Disaster, context: OperatorContext): void {
  const { simulation } = context;
  const { restores, clock } = simulation;
  const play = async (): Promise<void> => {
    const putBack = disaster.kind === 'database-restored' ? backUp(simulation, disaster) : undefined;
    if (disaster.kind === 'database-restored') await clock.sleep(disaster.ms);
    let struckAt = 0;
    const strike = async () => {
      restores.struck.push(disaster);
      if (disaster.kind === 'database-restored' && putBack) await restore(disaster, putBack, context);
      else if (disaster.kind === 'log-lost') loseLog(simulation, disaster);
      else tell(simulation, disaster);
      struckAt = clock.elapsed();
      await clock.sleep(disaster.recoverAfterMs);
      await recover(disaster, context);
      restores.isLogLost = false;
      retryRequests(context);
    };
    await (restores.lastRecovery = restores.lastRecovery.then(strike));
    if ('twice' in disaster) await (restores.lastRecovery = restores.lastRecovery.then(strike));
    // A view that gets no further event notices its restore only by a poll.
    if (putBack) await clock.sleep(Math.max(0, struckAt + POLL_EVERY_MS + 1_000 - clock.elapsed()));
  };
  restores.open += 1;
  void play()
    .catch((error: unknown) =>
      simulation.breaches.push({
        invariant: 'the-recovery-works',
        subject: disaster.kind,
        detail: String(asRecord(error).stack),
      }),
    )
    .finally(() => (restores.open -= 1));
}

function backUp({ durable, system, trace }: Simulation, { services }: Restore): () => void {
  trace.tell(() => ({ kind: 'fault', text: `a backup is taken of ${services.join(', ')}` }));
  const contents = system.services
    .filter(({ name }) => services.includes(name))
    .flatMap(({ name, ports }) => {
      const kept = durable.of(name);
      return [
        kept.store,
        kept.lot,
        ...ports.filter(({ database }) => database === 'service').map((port) => kept.ports.get(port)),
      ];
    });
  return takeSnapshot(...contents);
}

async function restore(
  disaster: Fault & Restore,
  putBack: () => void,
  { simulation, supervisor }: OperatorContext,
): Promise<void> {
  const { services, restart, unpublishedMs } = disaster;
  const { clock, durable, restores, system } = simulation;
  const replicas = services.flatMap((service) => simulation.replicasOf(service));
  const databases = system.targets.databases.filter((name) => services.includes(name.slice(name.indexOf(':') + 1)));
  if (unpublishedMs === undefined)
    while (services.some((service) => durable.of(service).store.waitingEvents().length > 0)) await clock.sleep(POLL_MS);
  else await whileDown(simulation, ['log'], () => clock.sleep(unpublishedMs));
  await whileDown(simulation, databases, async () => {
    if (restart) for (const replica of replicas) supervisor.crash(replica, { silent: false, downMs: 2 * REPLACING_MS });
    // Wait for stalled processes: one could publish events of the old database after the restore check, a race that the
    // services do not prevent.
    do await clock.sleep(REPLACING_MS);
    while (replicas.some(({ running, slowness }) => running?.process.paused || slowness > 1));
    const before = services.map((service) => ({ service, events: [...durable.of(service).store.events] }));
    putBack();
    for (const { service, events } of before) {
      restores.identityOf(service).replace();
      noteRemoved(
        simulation,
        service,
        events.filter(({ position }) => position > durable.of(service).store.position),
      );
    }
    tell(simulation, disaster);
  });
}

function noteRemoved({ durable, restores }: Simulation, service: string, removed: StoredEvent[]): void {
  const records = durable.log.topics.get(topicOf(service))?.partitions.flatMap((partition) => partition.records) ?? [];
  const published = new Set(records.map(({ line }) => decodeMessage(line).envelope.id));
  for (const { event } of removed) restores.removed.push({ service, event, wasPublished: published.has(event.id) });
  if (removed.some(({ event }) => published.has(event.id))) restores.behind.add(service);
}

/** Empties the log while its clients keep running, like a broker that restarts on an empty volume. */
function loseLog(simulation: Simulation, disaster: Fault & Disaster): void {
  const { topics, groups } = simulation.durable.log;
  simulation.restores.isLogLost = true;
  // The topic of a source is not the system's to recover.
  const foreign = simulation.system.services.flatMap(sourcesOf).map(({ topic }) => topic);
  for (const partition of [...topics].flatMap(([name, { partitions }]) => (foreign.includes(name) ? [] : partitions))) {
    partition.records.length = 0;
    partition.first = 0;
  }
  for (const lease of [...groups.values()].flatMap(({ leases }) => [...leases.values()])) {
    Object.assign(lease, { position: 0, epoch: lease.epoch + 1 });
    delete lease.holder;
  }
  tell(simulation, disaster);
}

async function whileDown(
  { activeFaults }: Simulation,
  targets: Dependency[],
  work: () => Promise<void>,
): Promise<void> {
  for (const target of targets) activeFaults.takeDown(target);
  await work();
  for (const target of targets) activeFaults.heal(target);
}

function tell({ activeFaults, trace }: Simulation, disaster: Fault & Disaster): void {
  activeFaults.countInjected(disaster.kind);
  trace.note(faultSource, `${disaster.kind} strikes`);
  trace.tell(() => ({ kind: 'fault', ...describeFault(disaster) }));
}
