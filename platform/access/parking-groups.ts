import { consumerGroups } from '@tradewind/contracts/topology.ts';
import type { DatabaseName } from './service-access.ts';

/** Consumer groups of the log that park what they cannot handle, each in its service's own database. */
export const parkingDatabases = {
  [consumerGroups.sagas]: 'orders',
  [consumerGroups.history]: 'order_history',
} as const satisfies Record<string, DatabaseName>;
export type ParkingGroup = keyof typeof parkingDatabases;
export const parkingGroups = Object.keys(parkingDatabases) as ParkingGroup[];

/** One value for each group, by its name. */
export function mapParkingGroups<T>(create: (group: ParkingGroup) => T): Record<ParkingGroup, T> {
  return Object.fromEntries(parkingGroups.map((group) => [group, create(group)])) as Record<ParkingGroup, T>;
}
