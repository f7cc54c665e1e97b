import type { Random } from '@tradewind/chassis/random.ts';
import { between, BURSTS_AT_MS, chance, drawInstant, oneOf, swarm, weighted } from './draw.ts';
import type {
  Disaster,
  Fault,
  FaultKind,
  PoisonRecordFault,
  ProviderFault,
  RebuildAction,
  ReplicaId,
  UntimedFault,
} from './faults.ts';
import { ALL_DATABASES, GATEWAY, type Dependency, type FaultTargets } from './targets.ts';

/** How many replicas each service has. */
type Replicas = Record<string, number>;
type OccasionalKind = 'topic-lag' | 'freeze' | 'database-clock-jump' | ProviderFault['kind'];
type WeightedKind = Exclude<
  FaultKind,
  'poison-record' | 'away' | 'slow-server' | 'cancellation' | OccasionalKind | Disaster['kind']
>;

/** The relative frequency of each kind of fault. Poison records are drawn separately. */
const FAULT_WEIGHTS: Record<WeightedKind, number> = {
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

/** How often one seed has each kind of fault, and hits each service. */
interface Mix {
  kinds: Record<WeightedKind, number>;
  services: Record<string, number>;
}

const LAST_FAULT_AT_MS = 6_500;
const LONGEST_ABSENCE_MS = 6 * 3_600_000;
const LANES = ['log', 'tasks'] as const;

export function drawFaults(random: Random, replicas: Replicas, targets: FaultTargets): Fault[] {
  const mix = {
    kinds: swarm(random, weightsFor(targets)),
    services: swarm(random, Object.fromEntries(targets.services.map(({ name, weight }) => [name, weight]))),
  };
  return Array.from({ length: between(random, 10, 17) }, () => drawFault(random, replicas, targets, mix));
}

/** Leaves out the kinds of fault for which the system has no target. */
function weightsFor({ stores, databases, groups, queues, rebuildable }: FaultTargets): Record<WeightedKind, number> {
  const needs = { 'relay-moved': stores, 'postgres-down': databases, 'leases-lost': groups, rebuild: rebuildable };
  const lacking = Object.entries({ ...needs, poison: queues, redelivery: queues }).filter(
    ([, all]) => all.length === 0,
  );
  return { ...FAULT_WEIGHTS, ...Object.fromEntries(lacking.map(([kind]) => [kind, 0])) };
}

function drawFault(random: Random, replicas: Replicas, targets: FaultTargets, mix: Mix): Fault {
  const replica = drawReplica(random, weighted(random, mix.services), replicas);
  const kind = weighted(random, mix.kinds);
  const at = chance(random, 0.5)
    ? between(random, 0, LAST_FAULT_AT_MS)
    : oneOf(random, BURSTS_AT_MS) + between(random, 0, 150);
  const fault =
    kind === 'presumed-dead'
      ? drawPresumedDead(random, replica, replicas)
      : (drawProcessFault(random, kind, replica) ?? drawDependencyFault(random, kind, targets));
  return { at, ...('calls' in fault && chance(random, 0.6) ? aimAtWork(random, fault, targets) : fault) };
}

/** Aims a fault at the first calls of an operation that does work. Most of a process's calls are polls that find nothing. */
function aimAtWork(
  random: Random,
  fault: Extract<UntimedFault, { calls: number }>,
  targets: FaultTargets,
): UntimedFault {
  const operations = targets.services.find(({ name }) => name === fault.replica.service)?.work ?? [];
  if (operations.length === 0) return fault;
  return { ...fault, operation: oneOf(random, operations), calls: between(random, 1, 4) };
}

/** Draws faults that wait for a deadline which a service has set, and hit that service just then. */
export function drawDeadlineFaults(random: Random, replicas: Replicas, { services }: FaultTargets): Fault[] {
  const withSagas = services.filter(({ hasSagas }) => hasSagas);
  return Array.from({ length: withSagas.length === 0 ? 0 : between(random, 0, 2) }, (): Fault => {
    const { name } = oneOf(random, withSagas);
    const replica = drawReplica(random, name, replicas);
    const timing = { at: drawInstant(random) + between(random, 0, 300), afterDeadlineMs: between(random, -50, 20) };
    const aim = { replica, calls: 1, operation: `store:${name}.append` };
    return oneOf<Fault>(random, [
      {
        ...timing,
        ...aim,
        kind: 'crash',
        after: chance(random, 0.5),
        silent: false,
        downMs: between(random, 20, 1_500),
      },
      { ...timing, ...aim, kind: 'presumed-dead', ms: between(random, 100, 2_000) },
      { ...timing, replica, kind: 'clock-jump', ms: 1_000, byMs: between(random, -2_000, 2_000) },
    ]);
  });
}

/** Draws, in one seed of five, a service, port or server that stays away for a minute up to `longestMs`. */
export function drawAbsence(random: Random, targets: FaultTargets, longestMs = LONGEST_ABSENCE_MS): Fault[] {
  const { services, ports, databases } = targets;
  if (!chance(random, 0.2)) return [];
  const all = [
    ...services.map(({ name }) => name).filter((name) => name !== GATEWAY),
    ...ports.map(({ target }) => target),
    ...LANES,
    ...databases,
    ALL_DATABASES,
  ];
  const awayMs = chance(random, 0.5) ? longestMs : between(random, Math.min(60_000, longestMs), longestMs);
  return [{ kind: 'away', at: drawInstant(random) + between(random, 0, 100), absentee: oneOf(random, all), awayMs }];
}

/** Draws, in one seed of ten, a server that is slow for minutes. */
export function drawSlowServer(random: Random): Fault[] {
  if (!chance(random, 0.1)) return [];
  const server = oneOf(random, [...LANES, ALL_DATABASES]);
  const pace = { stallMs: between(random, 500, 5_000), runsMs: between(random, 50, 1_000) };
  return [{ kind: 'slow-server', at: drawInstant(random), server, slowMs: between(random, 60_000, 300_000), ...pace }];
}

/** Draws up to three cancellations by an operator, since no timeout cancels a saga that declares no limit. */
export function drawCancellations(random: Random): Fault[] {
  const length = between(random, 0, 3);
  return Array.from({ length }, () => ({ kind: 'cancellation', at: drawInstant(random) }));
}

function drawReplica(random: Random, service: string, replicas: Replicas): ReplicaId {
  return { service, index: between(random, 0, (replicas[service] ?? 1) - 1) };
}

/**
 * Draws faults around a view's rebuild: the rebuild itself, crashes of the processes that run it, and a person's
 * requests to change it.
 */
export function drawRebuilds(random: Random, replicas: Replicas, { rebuildable }: FaultTargets): Fault[] {
  if (rebuildable.length === 0 || chance(random, 0.5)) return [];
  const { service, path } = oneOf(random, rebuildable);
  const at = between(random, 0, LAST_FAULT_AT_MS - 1_500);
  const rebuild = (after: number, how?: RebuildAction): Fault => ({
    at: at + after,
    kind: 'rebuild',
    path,
    ...(how && { how }),
  });
  const crash = (after: number): Fault => ({
    at: at + after,
    kind: 'crash',
    replica: drawReplica(random, service, replicas),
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

/** Draws a fault that hits one process. */
function drawProcessFault(random: Random, kind: WeightedKind, replica: ReplicaId): UntimedFault | undefined {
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

/** Picks a replica of a service that has a second one to take over; `replica` if no service has two. */
function pickReplicated(random: Random, replica: ReplicaId, replicas: Replicas): ReplicaId {
  const services = Object.keys(replicas).filter((name) => name !== GATEWAY && replicas[name] !== 1);
  return services.length === 0 ? replica : { service: oneOf(random, services), index: between(random, 0, 1) };
}

/** Draws a fault that hits a dependency, such as a database or a broker. */
function drawDependencyFault(random: Random, kind: WeightedKind, targets: FaultTargets): UntimedFault {
  const lane = oneOf(random, LANES);
  switch (kind) {
    case 'postgres-down':
      return { kind, ms: between(random, 100, 2_500) };
    case 'lost-answers':
      return {
        kind,
        target: drawTarget(random, targets),
        ms: between(random, 300, 4_000),
        every: between(random, 2, 9),
      };
    case 'duplicates':
    case 'reordering':
    case 'partial-publish':
      return { kind, lane, times: between(random, 1, 6) };
    case 'relay-moved':
      return { kind, store: oneOf(random, targets.stores), lane };
    case 'leases-lost':
      return { kind, group: oneOf(random, targets.groups).name };
    case 'rebuild':
      return { kind, path: oneOf(random, targets.rebuildable).path };
    case 'poison':
      return { kind, queue: oneOf(random, targets.queues) };
    default:
      return { kind: 'outage', target: drawTarget(random, targets), ms: between(random, 100, 4_000) };
  }
}

function drawTarget(random: Random, { databases, ports: used }: FaultTargets): Dependency {
  const ports = used.map(({ target }) => target);
  const stores = databases.filter((name) => name.startsWith('store:'));
  const models = databases.filter((name) => name.startsWith('model:'));
  const choices = [stores, stores, LANES, LANES, models, ports, [...ports, 'http', 'tokens'] as const];
  return oneOf<Dependency>(
    random,
    oneOf<readonly Dependency[]>(
      random,
      choices.filter(({ length }) => length > 0),
    ),
  );
}

/**
 * Draws faults aimed at user-defined ports. Most bugs in users' code are at external effects, and a fault at a
 * random call rarely hits those few calls. So each such port gets a fault in half of the seeds: an answer is lost, or
 * the caller crashes right after the effect.
 */
export function drawPortFaults(random: Random, replicas: Replicas, { ports }: FaultTargets): Fault[] {
  return ports
    .filter(() => chance(random, 0.5))
    .map(({ target, service }): Fault => {
      const [at, calls] = [oneOf(random, [0, ...BURSTS_AT_MS]), between(random, 1, 3)];
      if (chance(random, 0.5)) return { kind: 'lost-answers', at, target, operation: target, every: calls, ms: 2_500 };
      const replica = drawReplica(random, service, replicas);
      const crash = { calls, operation: target, after: true, silent: false, downMs: between(random, 20, 700) };
      return { kind: 'crash', at, replica, ...crash };
    });
}

/** Draws a fault for each service that is asked questions, during a burst: its answers are slow, get lost, or do not come. */
export function drawQuestionFaults(random: Random, replicas: Replicas, { asked }: FaultTargets): Fault[] {
  return asked.map((service) => {
    const [at, ms, replica] = [
      oneOf(random, BURSTS_AT_MS),
      between(random, 500, 6_000),
      drawReplica(random, service, replicas),
    ];
    return oneOf<Fault>(random, [
      { kind: 'slow', at, replica, ms, factor: between(random, 20, 200) },
      { kind: 'network-cut', at, replica, ms },
      { kind: 'lost-answers', at, target: 'http', ms, every: between(random, 1, 3) },
      { kind: 'outage', at, target: 'http', ms },
    ]);
  });
}

/** Draws the poison records of a plan. */
export function drawPoisonRecords(random: Random, { groups }: FaultTargets): Fault[] {
  const parking = groups.filter(({ parks }) => parks);
  const count = parking.length === 0 ? 0 : drawPoisonCount(random);
  return Array.from({ length: count }, () => {
    const { name: group, ofSaga } = oneOf(random, parking);
    const as = ofSaga && chance(random, 0.4) ? 'bug' : 'its-type';
    return drawPoisonRecord(random, { at: drawInstant(random), group, of: between(random, 1, 6), as });
  });
}

/** Draws how many records a seed poisons: none in half of the seeds, and many in some. */
export function drawPoisonCount(random: Random): number {
  return chance(random, 0.5) ? 0 : between(random, 1, oneOf(random, [3, 3, 10]));
}

/** Adds how long a poison record lasts, and whether a crash follows it. */
export function drawPoisonRecord(
  random: Random,
  aim: { at: number } & Pick<PoisonRecordFault, 'group' | 'of' | 'as'>,
): Fault {
  const crash = chance(random, 0.6) ? { crash: drawCrashAfterPoison(random) } : {};
  return { kind: 'poison-record', ...aim, ms: between(random, 500, 4_000), ...crash };
}

/**
 * Draws a crash that follows a poison record. Half of these crashes follow a commit of the consumer's offset, which
 * would lose a record that is not parked yet.
 */
function drawCrashAfterPoison(random: Random): NonNullable<PoisonRecordFault['crash']> {
  return chance(random, 0.5) ? { calls: between(random, 1, 6) } : { calls: 1, operation: 'log.commit' };
}
