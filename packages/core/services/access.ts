import type { TopicSpec } from '@tradewind/log/port.ts';
import { PARTITIONS, topicOf, type Exchange } from '@tradewind/messages/names.ts';
import type { Topology } from '@tradewind/tasks/port.ts';
import { queuesOf } from '../commands/queues.ts';
import type { Port } from '../parts/part.ts';
import { storedNameOf } from '../parts/stored-names.ts';
import { expiringOf } from '../retention/expires-with.ts';
import type { DeclaredService } from './service.ts';

/**
 * The databases, topics, queues and services that a service may access. Its credentials, permissions and process
 * settings are derived from this.
 */
export interface ServiceAccess {
  /** The service's database names, keyed by the environment variable that holds each URL. */
  databases: Record<string, string>;
  /** The log topics that the service writes and reads, and its consumer groups. A group that ends with a dot is a prefix. */
  log?: { writes: string[]; reads: string[]; groups: string[] };
  /** `queues` is the name prefix of the service's own queues. `publishes` and `binds` list exchanges. */
  tasks?: { queues: string; publishes: string[]; binds: string[] };
  /** The services that this service calls over HTTP. */
  calls: string[];
}

export function accessOf(declared: DeclaredService): ServiceAccess {
  const { name, needs } = declared;
  const writes = needs.store ? [topicOf(name)] : [];
  const reads = unique(
    [...needs.reads, ...declared.parts.flatMap(({ folds }) => expiringOf(folds))].map(({ service }) =>
      topicOf(service),
    ),
  );
  const groups = needs.groups.some((group) => group.name === name || group.replaces === name)
    ? [name, `${name}.`]
    : needs.groups.slice(0, 1).map(() => `${name}.`);
  const publishes = unique(needs.sends.map(({ exchange }) => exchange.name)).sort();
  const binds = unique(needs.handles.map(({ exchange }) => exchange.name));
  return {
    databases: databasesOf(declared),
    ...(writes.length + reads.length > 0 && { log: { writes, reads, groups } }),
    ...((needs.store || publishes.length + binds.length > 0) && { tasks: { queues: `${name}.`, publishes, binds } }),
    calls: needs.calls.map(({ service }) => service),
  };
}

function databasesOf({ name, needs, ports }: DeclaredService): Record<string, string> {
  const hasOwn = needs.store || hasParkingLot({ needs }) || ports.some(({ database }) => database === 'service');
  const ofPorts = ports.filter(({ database }) => database === 'own');
  return {
    ...(hasOwn && { DATABASE_URL: databaseName(name) }),
    ...Object.fromEntries(ofPorts.map((port) => [databaseVariable(port), databaseName(storedNameOf(port))])),
  };
}

/** Returns the name of the database of a service, or of a port that has its own. */
export function databaseName(name: string): string {
  return name.replaceAll('-', '_');
}

/** Returns the environment variable with the URL of a port's database. */
export function databaseVariable(port: Port): string {
  return port.database === 'own' ? `${databaseName(storedNameOf(port)).toUpperCase()}_DATABASE_URL` : 'DATABASE_URL';
}

/** Whether a saga of the service sends a command to that same service. */
export function takesOwnSteps({ name, needs }: DeclaredService): boolean {
  return needs.awaits.some(({ command }) => command.service === name);
}

/** Whether a service has steps that could share a commit: a saga sends it a command, or reads one of its events. */
export function canShareCommits(declared: DeclaredService): boolean {
  const read = declared.parts.flatMap((part) => (part.kind === 'saga' && part.needs?.(declared.contract).reads) || []);
  return takesOwnSteps(declared) || read.some(({ service }) => service === declared.name);
}

export function hasParkingLot({ needs }: Pick<DeclaredService, 'needs'>): boolean {
  return needs.groups.some(({ parks }) => parks);
}

/**
 * Returns the topics that a service writes or reads.
 * @param partitions the number of partitions for topics that do not exist yet.
 */
export function topicsOf(declared: DeclaredService, partitions = PARTITIONS): TopicSpec[] {
  const { writes = [], reads = [] } = accessOf(declared).log ?? {};
  return unique([...writes, ...reads]).map((name) => ({ name, partitions, acceptExisting: true }));
}

/** Returns the exchanges that a service uses, and the queues of its commands. */
export function taskTopologyOf({ needs }: DeclaredService): Topology {
  const exchanges = new Map<string, Exchange>();
  for (const { exchange } of [...needs.handles, ...needs.sends]) exchanges.set(exchange.name, exchange);
  const queues = queuesOf(needs);
  return {
    exchanges: [...exchanges.values()],
    queues: queues.map(({ name }) => ({ name })),
    bindings: queues.flatMap(({ name, command, patterns }) =>
      patterns.map((pattern) => ({ exchange: command.exchange.name, queue: name, pattern })),
    ),
  };
}

function unique(names: string[]): string[] {
  return [...new Set(names)];
}
