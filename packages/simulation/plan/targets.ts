import type { Manifest } from '@tradewind/declaration/manifest.ts';
import type { Port } from '@tradewind/declaration/part.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';

export const GATEWAY = 'gateway';

/** The database of a service: `store` has an event store, `model` has none. */
type Database = `store:${string}` | `model:${string}`;

/** What a port connects to, and what may be down. */
export type Dependency = Database | `port:${string}` | OutboxLane | 'http' | 'tokens';

/** What the faults of a system can hit, by name. */
export interface FaultTargets {
  /** In start order, with the gateway. Faults hit each as often as its weight says. */
  services: { name: string; weight: number; hasSagas: boolean }[];
  /** Services that have an event store. */
  stores: string[];
  databases: Database[];
  /** The system's own ports that lead outside of their service's database. */
  ports: { target: Dependency; service: string }[];
  queues: string[];
  groups: { name: string; service: string; parks: boolean; ofSaga: boolean }[];
  /** Views and read models, by the path under which operators rebuild them. */
  rebuildable: { service: string; path: string }[];
}

export function faultTargetsOf({ services }: System, manifest: Manifest): FaultTargets {
  return {
    services: [
      ...services.map((each) => ({ name: each.name, weight: weightOf(each), hasSagas: each.parts.some(isSaga) })),
      { name: GATEWAY, weight: 6, hasSagas: false },
    ],
    stores: services.filter(({ needs }) => needs.store).map(({ name }) => name),
    databases: manifest.services
      .filter(({ databases }) => 'DATABASE_URL' in databases)
      .map(({ name, store }) => databaseOf(name, store)),
    ports: services.flatMap(({ name: service, ports }) =>
      ports.filter(leadsOutside).map(({ name }) => ({ target: `port:${name}` as const, service })),
    ),
    queues: manifest.services.flatMap(({ queues }) => queues),
    groups: services.flatMap(({ name: service, needs, parts }) =>
      needs.groups.map(({ name, parks = false }) => ({
        name,
        service,
        parks,
        ofSaga: parts.filter(isSaga).some((saga) => name === `${service}.${saga.name}`),
      })),
    ),
    rebuildable: findRebuildable(manifest),
  };
}

/** Sagas have the most to break, and a service that keeps no events and reads none has the least. */
function weightOf({ parts, ports, needs }: DeclaredService): number {
  if (parts.some(isSaga)) return 30;
  if (ports.some(leadsOutside)) return 16;
  return needs.store || needs.groups.length > 0 ? 14 : 6;
}

/** Whatever has the routes of a view's generations can be rebuilt as a view can. */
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
