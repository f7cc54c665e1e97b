import { accessOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';

/** Returns the databases of a system's services, each with the service that owns it. */
export function databasesOf({ services }: System): { name: string; owner: string }[] {
  return services.flatMap((each) =>
    Object.values(accessOf(each).databases).map((name) => ({ name, owner: each.name })),
  );
}

/**
 * Returns the databases of a system on one PostgreSQL: those of its services, and `brokers` for the log and the work
 * queue.
 */
export function embeddedDatabasesOf(system: System): string[] {
  return [...databasesOf(system).map(({ name }) => name), 'brokers'];
}
