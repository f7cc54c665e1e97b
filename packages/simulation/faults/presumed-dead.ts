import { groupChannel } from '@tradewind/log/group/member.ts';
import type { Replica } from '../runtime/replica.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** Ends all leases of the replica's service and its broker connection, so that any replica may take over. */
export function presumeDead({ id: { service }, running, version }: Replica, simulation: Simulation): void {
  const { durable } = simulation;
  running?.tasks?.expireSession();
  simulation.driven?.presumeDead?.(service);
  for (const { name } of simulation.declarationOf(service, version)?.needs.groups ?? [])
    expireGroupLeases(name, simulation);
  for (const lease of durable.of(service).store.leases.values()) lease.expiresAt = -Infinity;
}

/** Removes all members of a group and ends their leases, until their next heartbeat. */
export function expireGroupLeases(group: string, { durable, wakeups }: Simulation): void {
  const { leases, members } = durable.log.group(group);
  members.clear();
  for (const lease of leases.values())
    Object.assign(lease, { epoch: lease.epoch + 1, holder: undefined, expiresAt: 0 });
  wakeups.wake(groupChannel(group));
}
