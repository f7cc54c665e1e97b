import type { JobKind } from '@tradewind/chassis/clock.ts';
import type { JobId, WorkScan } from '@tradewind/chassis/scheduler/work-scan.ts';
import { hasParkingLot } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { databaseOf, type Dependency } from '../plan/targets.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';

// This file finds in memory what the `pendingWork` of each adapter on PostgreSQL finds by SQL.

const ROUND_TRIP_US = 500;
const RECENT_MS = { deadLetter: 15_000, failure: 60_000 };
const OF_DATABASE: JobKind[] = ['outbox-log', 'outbox-tasks', 'timers', 'backlog', 'parking'];
const OF_BROKERS: JobKind[] = ['queue', 'dead-letters', 'group', 'records'];

/**
 * Creates the scan for the work of some services. On one database it finds that of the brokers too. A scan is no port call:
 * there are so many that few crashes would hit anything else. It fails in an outage, and waits for a slow server.
 */
export function scanMemory(simulation: Simulation, process: SimulatedProcess, services: DeclaredService[]): WorkScan {
  const { activeFaults, scheduler, oneDatabase } = simulation;
  const databases = services.map(({ name, needs }) => databaseOf(name, needs.store));
  const targets: Dependency[] = oneDatabase ? [...databases, 'log', 'tasks'] : databases;
  const stamps = new Map<string, string>();
  const findAll = (soon: number) => [
    ...services.flatMap(({ name, needs }) => (needs.store ? findInStore(simulation, name, soon) : [])),
    ...services.flatMap(({ name }) => findChangedBacklogs(simulation, name, stamps)),
    ...services.filter(hasParkingLot).flatMap(({ name }) => findInLot(simulation, name, stamps)),
    ...(oneDatabase ? [...findInQueues(simulation, soon), ...findInLog(simulation, services)] : []),
  ];
  return {
    kinds: oneDatabase ? [...OF_DATABASE, ...OF_BROKERS] : OF_DATABASE,
    find: (soon) =>
      new Promise((resolve, reject) => {
        const waitsUs = targets.map((target) => activeFaults.slowServer.waitUs(target, scheduler.now));
        process.later(ROUND_TRIP_US + Math.max(...waitsUs), () =>
          targets.some((each) => activeFaults.isDown(each)) ? reject(new Error('no answer')) : resolve(findAll(soon)),
        );
      }),
  };
}

function findInStore(
  { durable, databaseClock: clock, oneDatabase }: Simulation,
  name: string,
  soon: number,
): JobId[][] {
  const { store } = durable.of(name);
  // In a pod, each lane must have a leader even without work.
  const lacksLeader = (lane: 'log' | 'tasks') =>
    !oneDatabase && (store.leases.get(lane)?.expiresAt ?? 0) <= clock.now();
  const found: [JobKind, boolean][] = [
    ['outbox-log', store.waitingEvents(0, 1).length > 0 || lacksLeader('log')],
    ['outbox-tasks', store.outbox.tasks.size > 0 || lacksLeader('tasks')],
    ['timers', [...store.timers.values()].some(({ dueAt }) => dueAt < soon)],
  ];
  return found.flatMap(([kind, hasWork]) => (hasWork ? [[{ kind, name }]] : []));
}

function findChangedBacklogs({ durable }: Simulation, service: string, stamps: Map<string, string>): JobId[][] {
  return [...durable.of(service).store.backlogs].flatMap(([name, { changes }]) => {
    if (stamps.get(name) === String(changes)) return [];
    stamps.set(name, String(changes));
    return [[{ kind: 'backlog' as const, name }]];
  });
}

function findInLot(
  { durable, databaseClock: clock }: Simulation,
  name: string,
  stamps: Map<string, string>,
): JobId[][] {
  const groups = [...durable.of(name).lot.groups.values()];
  const [before, stamp] = [stamps.get(name), groups.map(({ departed, reads }) => [departed, ...reads]).join(' ')];
  stamps.set(name, stamp);
  const hasWork = groups.some(
    (group) =>
      [...group.keys.values()].some(({ wanted }) => wanted) ||
      group.parked().some(({ lastAt }) => Math.abs(clock.now() - lastAt) < RECENT_MS.failure),
  );
  return hasWork || stamp !== before ? [[{ kind: 'parking', name }]] : [];
}

function* findInQueues({ durable, databaseClock: clock }: Simulation, soon: number): Generator<JobId[]> {
  for (const queue of durable.tasks.queues.values()) {
    const { ready, unsettled } = queue.depth(clock.now());
    if (ready > 0 || (queue.nextDueAt ?? Infinity) < soon) yield [{ kind: 'queue', name: queue.name }];
    else if (unsettled > 0) yield [];
    if (clock.now() - (queue.dead.at(-1)?.at ?? -Infinity) < RECENT_MS.deadLetter)
      yield [{ kind: 'dead-letters', name: '' }];
  }
}

function* findInLog({ durable: { log } }: Simulation, services: DeclaredService[]): Generator<JobId[]> {
  const isOwn = (group: string) => services.some(({ name }) => group === name || group.startsWith(`${name}.`));
  for (const [name, { leases }] of log.groups)
    if (isOwn(name) && [...leases.values()].some((lease) => lease.position < log.partition(lease).next))
      yield [
        { kind: 'group', name },
        { kind: 'records', name },
      ];
}
