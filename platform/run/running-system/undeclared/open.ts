import { part } from '@tradewind/core/parts/custom.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import type { ServiceResources } from '@tradewind/host/resources.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { UndeclaredService } from './find.ts';

/**
 * Opens the event store of a service that is not declared, after migrating it. No relay may be running for that store, so
 * an event that is appended to it can stay in its outbox.
 * @returns the store, which `resources` closes, and a declaration that has the system's options and no messages
 */
export async function openUndeclared(
  { name, url, hasStore }: UndeclaredService,
  { tenants, retention }: System,
  resources: ServiceResources,
): Promise<{ declared: DeclaredService; store: ServicePorts['store'] }> {
  const declared = service(contract(name), [part({ store: hasStore, create: () => ({}) })], { tenants, retention });
  const { wakeup, watch, runtime } = resources;
  const options = { url, name, topic: topicOf(name), clock: runtime.clock, wakeup, watch, notify: false };
  const store = hasStore ? await resources.openDatabase(url, () => openPostgresEventStore(options)) : undefined;
  return { declared, store };
}
