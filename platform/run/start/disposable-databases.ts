import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { abandonedDatabasesOf } from '../running-system/left-databases.ts';

/** Lists the databases that `start` may leave unused: the abandoned ones, and those of an earlier run's stand-ins. */
export function disposableDatabasesOf(system: System): string[] {
  return [...abandonedDatabasesOf(system), ...(system.external ?? []).map(({ service }) => databaseName(service))];
}
