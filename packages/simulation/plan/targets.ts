import type { Port } from '@tradewind/core/parts/part.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import { topicOf, topicsOfEvents } from '@tradewind/messages/names.ts';

export const GATEWAY = 'gateway';
/** Stands for the server that has the databases of all services. No service can have this name. */
export const ALL_DATABASES = 'store:*';

/** The database of a service: `store` has an event store, `model` has none. */
type Database = `store:${string}` | `model:${string}`;

/** A dependency that a port connects to, and that a fault can take down. */
export type Dependency = Database | `port:${string}` | OutboxLane | 'http' | 'tokens';

/** The services, stores, groups and queues of a system that faults can hit, by name. */
export interface FaultTargets {
  /** The services in start order, with the gateway. Faults hit each in proportion to its weight. `work` has the operations in which it does its work. */
  services: { name: string; weight: number; hasSagas: boolean; work: string[] }[];
  /** Services that have an event store. */
  stores: string[];
  databases: Database[];
  /** The user-defined ports that lead outside of their service's database. */
  ports: { target: Dependency; service: string }[];
  /** The services that have a worker, or a reaction that runs code. */
  workers: string[];
  /** The services whose events some service reads from the log. */
  publishers: string[];
  /** The services that others ask questions. */
  asked: string[];
  queues: string[];
  groups: { name: string; service: string; parks: boolean; ofSaga: boolean }[];
  /** Views and read models, by the path of their rebuild routes. */
  rebuildable: { service: string; path: string }[];
}

export function faultTargetsOf({ services }: System, manifest: Manifest): FaultTargets {
  const read = new Set(services.flatMap(({ needs }) => topicsOfEvents(needs.reads)));
  return {
    services: [
      ...services.map((each) => ({
        name: each.name,
        weight: weightOf(each),
        hasSagas: each.parts.some(isSaga),
        work: workOf(each, manifest),
      })),
      { name: GATEWAY, weight: 6, hasSagas: false, work: ['http.send'] },
    ],
    stores: services.filter(({ needs }) => needs.store).map(({ name }) => name),
    databases: manifest.services
      .filter(({ databases }) => 'DATABASE_URL' in databases)
      .map(({ name, store }) => databaseOf(name, store)),
    ports: services.flatMap(({ name: service, ports }) =>
      ports.filter(leadsOutside).map(({ name }) => ({ target: `port:${name}` as const, service })),
    ),
    workers: services.filter(({ parts }) => parts.some(({ kind }) => kind === 'worker')).map(({ name }) => name),
    publishers: services.filter(({ name, needs }) => needs.store && read.has(topicOf(name))).map(({ name }) => name),
    asked: [...new Set(services.flatMap(({ needs: { asks = [] } }) => asks.map(({ service }) => service)))].filter(
      (name) => services.some((each) => each.name === name),
    ),
    queues: manifest.services.flatMap(({ queues }) => queues),
    groups: services.flatMap(({ name: service, needs, parts }) =>
      needs.groups.map(({ name, parks = false }) => ({
        name,
        service,
        parks,
        ofSaga: parts.filter(isSaga).some((saga) => name === `${service}.${saga.storedAs}`),
      })),
    ),
    rebuildable: findRebuildable(manifest),
  };
}

/** Returns how often faults should hit a service: most with sagas, least if it neither stores nor reads events. */
function weightOf({ parts, ports, needs }: DeclaredService): number {
  if (parts.some(isSaga)) return 30;
  if (ports.some(leadsOutside)) return 16;
  return needs.store || needs.groups.length > 0 ? 14 : 6;
}

function workOf({ name, needs }: DeclaredService, { services }: Manifest): string[] {
  const hasQueues = services.some((each) => each.name === name && each.queues.length > 0);
  return [
    ...(needs.store ? [`store:${name}.append`, `store:${name}.append`, 'log.publish'] : []),
    ...(needs.groups.length > 0 ? ['log.handle', 'log.commit'] : []),
    ...(hasQueues ? ['tasks.handle'] : []),
  ];
}

/** Finds the views and read models that can be rebuilt, by their routes for managing generations. */
function findRebuildable({ routes }: Manifest): FaultTargets['rebuildable'] {
  const has = (method: string, path: string) => routes.some((each) => each.method === method && each.path === path);
  return routes
    .filter(({ method, path }) => method === 'DELETE' && path.endsWith('/retired') && !path.includes('{'))
    .map(({ service, path }) => ({ service, path: path.slice(0, -'/retired'.length) }))
    .filter(({ path }) => has('POST', `${path}/rebuild`) && has('DELETE', `${path}/rebuild`));
}

export function leadsOutside({ database }: Port): boolean {
  return database !== 'service';
}

export function databaseOf(service: string, hasStore: boolean): Database {
  return hasStore ? `store:${service}` : `model:${service}`;
}

/** Returns the service that a queue belongs to. */
export function serviceOf(queue: string): string {
  return queue.replace(/\..*/, '');
}
