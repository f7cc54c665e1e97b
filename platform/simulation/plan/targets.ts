import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import type { Manifest } from '@tradewind/declaration/manifest.ts';

export const GATEWAY = 'gateway';

/** The database of a service: `store` has an event store, `model` has none. */
type Database = `store:${string}` | `model:${string}`;

/** What a port connects to, and what may be down. */
export type Dependency = Database | OutboxLane | 'provider' | 'http' | 'tokens';

/** What the faults of a system can hit, by name. */
export interface FaultTargets {
  /** In start order, with the gateway. */
  services: string[];
  /** Services that have an event store. */
  stores: string[];
  databases: Database[];
  queues: string[];
  groups: string[];
}

export function faultTargetsOf({ services }: Manifest): FaultTargets {
  return {
    services: [...services.map(({ name }) => name), GATEWAY],
    stores: services.filter(({ store }) => store).map(({ name }) => name),
    databases: services
      .filter(({ databases }) => 'DATABASE_URL' in databases)
      .map(({ name, store }) => databaseOf(name, store)),
    queues: services.flatMap(({ queues }) => queues),
    groups: services.flatMap(({ groups }) => groups.map(({ name }) => name)),
  };
}

export function databaseOf(service: string, hasStore: boolean): Database {
  return hasStore ? `store:${service}` : `model:${service}`;
}
