import { isProviderFault, type Fault, type ProviderFault, type RebuildAction, type ReplicaId } from '../plan/faults.ts';
import { ALL_DATABASES } from '../plan/targets.ts';
import { formatSpan } from '../story/format.ts';

/** The faults that the failure report describes. A lost answer is reported by the call that loses it. */
export type ToldFault = Exclude<Fault, { kind: 'lost-answers' }>;

const DEPENDENCIES: Record<string, string> = {
  [ALL_DATABASES]: 'the server of all databases',
  log: 'the log',
  tasks: 'the work queue',
  http: 'the network between the services',
  tokens: 'the issuer of tokens',
};

const OPERATIONS: [RegExp, string][] = [
  [/^port:(.+)$/, '$1'],
  [/^store:(.+)\.append$/, 'a commit of $1'],
  [/^tasks\.handle$/, 'the handling of a command'],
  [/^log\.handle$/, 'the handling of events'],
  [/^tasks\.publish$/, 'the sending of commands'],
  [/^log\.publish$/, 'the publishing of events'],
  [/^(?:store|model):(.+?)\.(.+)$/, 'a call of the database of $1 ($2)'],
];

const REBUILD_ACTIONS: Record<RebuildAction, string> = {
  'from-scratch': 'starts the rebuild of % again',
  back: 'goes back to the previous generation of %',
  discard: 'discards the rebuild of %',
  'drop-old': 'drops the previous generation of %',
};

const FREEZE_MOMENTS = { before: 'just before', during: 'during', after: 'just after' };

const LANE_CONTENTS = { log: 'events', tasks: 'commands' };

const PUBLISH_FAULTS = {
  duplicates: 'arrive twice',
  reordering: 'arrive in another order, across keys',
  'partial-publish': 'arrive only in part, and fail',
};

/** Names a dependency or a service in words. */
export function describeTarget(target: string): string {
  if (Object.hasOwn(DEPENDENCIES, target)) return String(DEPENDENCIES[target]);
  return target.replace(/^(store|model):/, 'the database of ').replace('port:', '');
}

/** Describes the name of a port operation, such as `store:rooms.append`, in words. */
export function describeOperation(name: string): string {
  const [pattern, words] = OPERATIONS.find(([each]) => each.test(name)) ?? [/^/, 'the call '];
  return name.replace(pattern, words);
}

/**
 * Describes a fault in a sentence for the failure report, with the service that it hits if there is one.
 * @param hit the call that it hit, in words. For a provider's fault, the key of that call.
 */
export function describeFault(fault: ToldFault, hit?: string): { service?: string; text: string } {
  if (isProviderFault(fault)) return { text: ofProvider(fault, hit ?? 'some key') };
  if ('replica' in fault)
    return {
      service: fault.replica.service,
      text: `${nameOfReplica(fault.replica)} ${ofProcess(fault, hit ?? 'a call')}`,
    };
  if (fault.kind === 'database-clock-jump') return { text: ofClockStep(fault.byMs) };
  return { text: 'ms' in fault ? ofLasting(fault) : ofInstant(fault) };
}

export function nameOfReplica({ service, index }: ReplicaId): string {
  return index === 0 ? service : `the second replica of ${service}`;
}

function atCall(fault: Extract<Fault, { calls: number }>, operation: string): string {
  switch (fault.kind) {
    case 'crash':
      return `crashes ${fault.after ? 'after' : 'before'} ${operation}, and is back after ${formatSpan(fault.downMs)}`;
    case 'presumed-dead':
      return `stands still at ${operation} for ${formatSpan(fault.ms)}, and others take over its work`;
    case 'freeze':
      return `stands still for ${formatSpan(fault.ms)} ${FREEZE_MOMENTS[fault.moment]} ${operation}, so that its leases lapse`;
  }
}

function ofProcess(fault: Extract<Fault, { replica: ReplicaId }>, operation: string): string {
  if ('calls' in fault) return atCall(fault, operation);
  switch (fault.kind) {
    case 'restart':
      return `is stopped, and is back after ${formatSpan(fault.downMs)}`;
    case 'pause':
      return `stands still for ${formatSpan(fault.ms)}`;
    case 'slow':
      return `is ${fault.factor} times slower for ${formatSpan(fault.ms)}`;
    case 'clock-jump':
      return `has its clock ${describeSkew(fault.byMs)} for ${formatSpan(fault.ms)}`;
    case 'network-cut':
      return `is cut off from HTTP for ${formatSpan(fault.ms)}`;
    case 'redelivery':
      return 'loses its connection to the work queue, which delivers its commands again';
  }
}

function describeSkew(ms: number): string {
  return `${formatSpan(Math.abs(ms))} ${ms < 0 ? 'behind' : 'ahead'}`;
}

function ofProvider(fault: ProviderFault, key: string): string {
  const provider = describeTarget(fault.target);
  const span = formatSpan(fault.ms);
  switch (fault.kind) {
    case 'hung-call':
      return `a call of ${provider} for ${key} hangs for ${span}, ignores its signal, and then takes effect`;
    case 'dead-keys':
      return `${provider} refuses the calls for ${key} and for one in ${fault.every} other keys, for ${span}`;
    case 'odd-retry-after':
      return `${provider} turns calls away for ${span}, with a Retry-After ${fault.wait === 'zero' ? 'of 0' : 'in the past'}`;
  }
}

type OfDependency = Exclude<ToldFault, { replica: ReplicaId } | ProviderFault | { kind: 'database-clock-jump' }>;

function ofLasting(fault: Extract<OfDependency, { ms: number }>): string {
  const span = formatSpan(fault.ms);
  switch (fault.kind) {
    case 'outage':
      return `${describeTarget(fault.target)} is down for ${span}`;
    case 'postgres-down':
      return `all databases are down for ${span}`;
    case 'topic-lag':
      return `the events of ${fault.service} reach their readers ${formatSpan(fault.lagMs)} late, for ${span}`;
    case 'database-restored':
      return `the backup of ${fault.services.join(', ')} is put back, ${fault.restart ? 'with a restart' : 'under running processes'}`;
    case 'poison-record':
      return `${fault.group} cannot handle ${fault.as === 'bug' ? 'the events' : fault.as} of ${fault.of} for up to ${span}`;
  }
}

function ofInstant(fault: Exclude<OfDependency, { ms: number }>): string {
  switch (fault.kind) {
    case 'relay-moved':
      return `another relay takes over the outbox of ${fault.store}`;
    case 'leases-lost':
      return `the consumers of ${fault.group} lose their partitions`;
    case 'rebuild':
      return ofRebuild(fault);
    case 'log-lost':
      return 'the log loses all its records and positions';
    case 'partitions-raised':
      return `an operator raises the partitions to ${fault.partitions}`;
    case 'away':
    case 'slow-server':
      return ofLongFault(fault);
    case 'cancellation':
      return 'an operator cancels the next saga that waits for an answer';
    case 'poison':
      return `a message of an unknown type is in the queue ${fault.queue}`;
    default:
      return `the next ${fault.times} batches of ${LANE_CONTENTS[fault.lane]} ${PUBLISH_FAULTS[fault.kind]}`;
  }
}

function ofClockStep(byMs: number): string {
  return `the clock of the databases steps ${byMs < 0 ? 'back' : 'forward'} by ${formatSpan(Math.abs(byMs))}`;
}

function ofRebuild({ how, path }: Extract<Fault, { kind: 'rebuild' }>): string {
  return `an operator ${(how ? REBUILD_ACTIONS[how] : 'rebuilds %').replace('%', path)}`;
}

function ofLongFault(fault: Extract<Fault, { kind: 'away' | 'slow-server' }>): string {
  if (fault.kind === 'away') return `${describeTarget(fault.absentee)} goes away for ${formatSpan(fault.awayMs)}`;
  const { server, stallMs, runsMs, slowMs } = fault;
  const stutter = `${formatSpan(stallMs)} of each ${formatSpan(stallMs + runsMs)}`;
  return `${describeTarget(server)} stands still for ${stutter}, for up to ${formatSpan(slowMs)}`;
}
