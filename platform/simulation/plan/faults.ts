import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { between, chance, oneOf, weighted } from './draw.ts';
import { GATEWAY, type Dependency, type FaultTargets } from './targets.ts';

/** One replica of a service, such as `orders-0`. */
export interface ReplicaId {
  service: string;
  index: number;
}

/** How many replicas each service has. */
type Replicas = Record<string, number>;

/**
 * A fault that lasts heals by itself. `calls` counts port calls from the fault's instant on, so that it can hit between
 * any two of them.
 */
type UntimedFault =
  /** The process ends at its nth port call, before or after the effect. Its connections break, or fall silent. */
  | { kind: 'crash'; replica: ReplicaId; calls: number; after: boolean; silent: boolean; downMs: number }
  /** The process is told to stop, finishes its work, and another one starts. */
  | { kind: 'restart'; replica: ReplicaId; downMs: number }
  /** The process stands still for a while, then goes on. */
  | { kind: 'pause'; replica: ReplicaId; ms: number }
  /** A pause that begins with the nth port call. Other replicas take over all its leases meanwhile. */
  | { kind: 'presumed-dead'; replica: ReplicaId; calls: number; ms: number }
  | { kind: 'slow'; replica: ReplicaId; ms: number; factor: number }
  | { kind: 'clock-jump'; replica: ReplicaId; ms: number; byMs: number }
  /** No HTTP request reaches it, and no answer comes back. */
  | { kind: 'network-cut'; replica: ReplicaId; ms: number }
  /** The dependency refuses all calls; those in flight may have had their effect. */
  | { kind: 'outage'; target: Dependency; ms: number }
  /** PostgreSQL is down: every store and read model. */
  | { kind: 'postgres-down'; ms: number }
  /** One in `every` calls that change something has its effect, but its caller gets an error. */
  | { kind: 'lost-answers'; target: Dependency; ms: number; every: number }
  /** Publishes arrive twice. */
  | { kind: 'duplicates'; lane: OutboxLane; times: number }
  /** Messages of different keys overtake each other within a publish. */
  | { kind: 'reordering'; lane: OutboxLane; times: number }
  /** A publish fails after part of it has arrived. */
  | { kind: 'partial-publish'; lane: OutboxLane; times: number }
  /** The broker presumes a consumer dead, and redelivers its unacknowledged tasks to any consumer. */
  | { kind: 'redelivery'; replica: ReplicaId }
  /** Another relay takes the lease, while this one believes that it still leads. */
  | { kind: 'relay-moved'; store: string; lane: OutboxLane }
  /** A group's leases end while its members believe that they hold them. */
  | { kind: 'leases-lost'; group: string }
  /** An operator rebuilds the read model, or starts over, goes back, or discards the rebuild. */
  | { kind: 'rebuild'; how?: RebuildAction }
  /** A message of an unknown type is in a queue. */
  | { kind: 'poison'; queue: string }
  | PoisonRecordFault;

/** `at` is in ms after the set-up. */
export type Fault = { at: number } & UntimedFault;

/**
 * For `ms`, a group cannot handle an order: events of type `as` have a version that it does not know yet, or a bug hits
 * all events of the order. With `crash`, the process that reads the first such record crashes that many port calls
 * later, or that many commits of its position. Without, the group's leases end soon after, and the read model is
 * rebuilt meanwhile.
 */
export interface PoisonRecordFault {
  kind: 'poison-record';
  group: keyof typeof POISONED_EVENT_TYPES;
  orderId: string;
  as: `tradewind.${string}` | 'bug';
  ms: number;
  crash?: { calls: number; operation?: 'log.commit' };
}

export type FaultKind = Fault['kind'];
export type RebuildAction = 'from-scratch' | 'back' | 'discard' | 'drop-old';

/** Poison records have a function of their own. */
const FAULT_WEIGHTS: Record<Exclude<FaultKind, 'poison-record'>, number> = {
  crash: 36,
  restart: 5,
  pause: 7,
  'presumed-dead': 7,
  slow: 4,
  'clock-jump': 4,
  'network-cut': 3,
  outage: 7,
  'postgres-down': 2,
  'lost-answers': 10,
  duplicates: 5,
  reordering: 3,
  'partial-publish': 3,
  redelivery: 6,
  'relay-moved': 4,
  'leases-lost': 5,
  rebuild: 4,
  poison: 2,
};

/** Orders has the most to break. A service that is not listed has the usual weight. */
const SERVICE_WEIGHTS: Record<string, number> = {
  orders: 30,
  payments: 16,
  notifications: 6,
  gateway: 6,
};
const USUAL_SERVICE_WEIGHT = 14;

const LAST_FAULT_AT_MS = 6_500;

export function drawFaults(random: Random, replicas: Replicas, targets: FaultTargets): Fault[] {
  return Array.from({ length: between(random, 10, 17) }, () => drawFault(random, replicas, targets)).sort(
    (a, b) => a.at - b.at,
  );
}

function drawFault(random: Random, replicas: Replicas, targets: FaultTargets): Fault {
  const weights = targets.services.map((name) => [name, SERVICE_WEIGHTS[name] ?? USUAL_SERVICE_WEIGHT] as const);
  const replica = drawReplica(random, weighted(random, Object.fromEntries(weights)), replicas);
  const kind = weighted(random, FAULT_WEIGHTS);
  const at = chance(random, 0.5)
    ? between(random, 0, LAST_FAULT_AT_MS)
    : oneOf(random, [500, 2_000, 4_000]) + between(random, 0, 150);
  return {
    at,
    ...(kind === 'presumed-dead'
      ? drawPresumedDead(random, replica, replicas)
      : (drawProcessFault(random, kind, replica) ?? drawDependencyFault(random, kind, targets))),
  };
}

function drawReplica(random: Random, service: string, replicas: Replicas): ReplicaId {
  return { service, index: between(random, 0, (replicas[service] ?? 1) - 1) };
}

/** A rebuild of the read model, crashes of the processes that do it, and an operator who changes their mind. */
export function drawRebuilds(random: Random, replicas: Replicas): Fault[] {
  if (chance(random, 0.5)) return [];
  const at = between(random, 0, LAST_FAULT_AT_MS - 1_500);
  const rebuild = (after: number, how?: RebuildAction): Fault => ({
    at: at + after,
    kind: 'rebuild',
    ...(how && { how }),
  });
  const crash = (after: number): Fault => ({
    at: at + after,
    kind: 'crash',
    replica: drawReplica(random, 'order-history', replicas),
    calls: between(random, 1, 120),
    after: chance(random, 0.5),
    silent: false,
    downMs: between(random, 20, 700),
  });
  const crashes = Array.from({ length: between(random, 0, 2) }, () => crash(between(random, 0, 400)));
  const thoughts = (['from-scratch', 'back', 'discard', 'drop-old'] as const).filter(() => chance(random, 0.3));
  return [
    rebuild(0),
    ...crashes,
    ...thoughts.map((how) => rebuild(between(random, how === 'discard' ? 10 : 300, 1_500), how)),
  ];
}

/** A fault of one process. */
function drawProcessFault(
  random: Random,
  kind: keyof typeof FAULT_WEIGHTS,
  replica: ReplicaId,
): UntimedFault | undefined {
  const downMs = chance(random, 0.6) ? between(random, 20, 500) : between(random, 500, 4_000);
  switch (kind) {
    case 'crash':
      return {
        kind,
        replica,
        calls: between(random, 1, 40),
        after: chance(random, 0.5),
        silent: chance(random, 0.3),
        downMs,
      };
    case 'restart':
      return { kind, replica, downMs };
    case 'pause':
      return { kind, replica, ms: chance(random, 0.5) ? between(random, 50, 2_500) : between(random, 2_500, 9_000) };
    case 'slow':
      return { kind, replica, ms: between(random, 500, 5_000), factor: between(random, 5, 60) };
    case 'clock-jump':
      return { kind, replica, ms: between(random, 500, 6_000), byMs: between(random, -20_000, 20_000) };
    case 'network-cut':
      return { kind, replica, ms: between(random, 100, 3_000) };
    case 'redelivery':
      return { kind, replica };
    default:
      return undefined;
  }
}

function drawPresumedDead(random: Random, replica: ReplicaId, replicas: Replicas): UntimedFault {
  return {
    kind: 'presumed-dead',
    replica: pickReplicated(random, replica, replicas),
    calls: between(random, 1, 40),
    ms: between(random, 100, 4_000),
  };
}

/** A replica of a service that has another one to take over; `replica` if no service has two. */
function pickReplicated(random: Random, replica: ReplicaId, replicas: Replicas): ReplicaId {
  const services = Object.keys(replicas).filter((name) => name !== GATEWAY && replicas[name] !== 1);
  return services.length === 0 ? replica : { service: oneOf(random, services), index: between(random, 0, 1) };
}

/** A fault of a dependency of the processes. */
function drawDependencyFault(
  random: Random,
  kind: keyof typeof FAULT_WEIGHTS,
  { stores, databases, groups, queues }: FaultTargets,
): UntimedFault {
  const lane = oneOf(random, ['log', 'tasks'] as const);
  const store = oneOf(random, stores);
  const times = between(random, 1, 6);
  const target = oneOf<Dependency>(random, [
    `store:${store}`,
    `store:${store}`,
    lane,
    lane,
    oneOf(
      random,
      databases.filter((name) => name.startsWith('model:')),
    ),
    'provider',
    oneOf(random, ['provider', 'http', 'tokens'] as const),
  ]);
  switch (kind) {
    case 'postgres-down':
      return { kind, ms: between(random, 100, 2_500) };
    case 'lost-answers':
      return { kind, target, ms: between(random, 300, 4_000), every: between(random, 2, 9) };
    case 'duplicates':
    case 'reordering':
    case 'partial-publish':
      return { kind, lane, times };
    case 'relay-moved':
      return { kind, store, lane };
    case 'leases-lost':
      return { kind, group: oneOf(random, groups) };
    case 'rebuild':
      return { kind };
    case 'poison':
      return { kind, queue: oneOf(random, queues) };
    default:
      return { kind: 'outage', target, ms: between(random, 100, 4_000) };
  }
}

const POISONED_EVENT_TYPES = {
  'orders.saga': [
    'tradewind.order.placed',
    'tradewind.order.placed',
    'tradewind.credit.reserved',
    'tradewind.stock.reserved',
  ],
  'order-history': [
    'tradewind.order.placed',
    'tradewind.order.placed',
    'tradewind.saga.started',
    'tradewind.saga.step-done',
    'tradewind.stock.reserved',
  ],
} as const;

/** For orders that are placed at that time; every other seed has none. */
export function drawPoisonRecords(random: Random, orders: { orderId: string; at: number }[]): Fault[] {
  const count = chance(random, 0.5) ? 0 : between(random, 1, 3);
  return Array.from({ length: count }, (): Fault => {
    const group = oneOf(random, ['orders.saga', 'order-history'] as const);
    const { orderId, at } = oneOf(random, orders);
    const as = group === 'orders.saga' && chance(random, 0.4) ? 'bug' : oneOf(random, POISONED_EVENT_TYPES[group]);
    const crash = chance(random, 0.6) ? { crash: drawCrashAfterPoison(random) } : {};
    return {
      kind: 'poison-record',
      at: Math.max(0, at + between(random, -300, 100)),
      group,
      orderId,
      as,
      ms: between(random, 500, 4_000),
      ...crash,
    };
  });
}

/** Half of these crashes follow a commit: a record that was not parked by then would be lost. */
function drawCrashAfterPoison(random: Random): NonNullable<PoisonRecordFault['crash']> {
  return chance(random, 0.5)
    ? { calls: between(random, 1, 6) }
    : { calls: between(random, 1, 2), operation: 'log.commit' };
}

/** In ms after the set-up. A fault that still waits for its port call by then is dropped. */
export function lastFaultEndsAt(faults: readonly Fault[]): number {
  return faults.reduce((last, fault) => Math.max(last, fault.at + ('ms' in fault ? fault.ms : 0)), 0);
}
