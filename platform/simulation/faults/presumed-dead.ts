import type { ServiceName } from '@tradewind/access/service-names.ts';
import { groupChannel } from '@tradewind/log/group/member.ts';
import { storeNames } from '@tradewind/shop/ledger/ledger-sources.ts';
import type { Replica } from '../runtime/replica.ts';
import type { Simulation } from '../runtime/simulation.ts';

const groups: Partial<Record<ServiceName, string>> = { orders: 'orders.saga', 'order-history': 'order-history' };

/** Ends all leases of the replica's service, and its broker connection: any replica may take over. */
export function presumeDead({ id: { service }, running }: Replica, simulation: Simulation): void {
  const { durable } = simulation;
  const group = groups[service];
  const store = storeNames.find((name) => name === service);
  running?.tasks.expireSession();
  if (service === 'order-history') durable.history.endClaim();
  if (group !== undefined) expireGroupLeases(group, simulation);
  if (store) for (const lease of durable.stores[store].leases.values()) lease.expiresAt = -Infinity;
}

/** Removes all members of a group and ends their leases, until their next heartbeat. */
export function expireGroupLeases(group: string, { durable, wakeups }: Simulation): void {
  const { leases, members } = durable.log.group(group);
  members.clear();
  for (const lease of leases.values())
    Object.assign(lease, { epoch: lease.epoch + 1, holder: undefined, expiresAt: 0 });
  wakeups.wake(groupChannel(group));
}
