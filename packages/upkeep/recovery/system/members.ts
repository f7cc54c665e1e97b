import { derivedEventsOf } from '@tradewind/core/services/runtime/create-service.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import { consumersOf, type GroupConsumer } from '../consumers/consumer.ts';
import type { Publisher } from '../log/survey.ts';
import type { RecoveryOptions } from '../options.ts';
import { Run, type OpenService } from '../run.ts';

/** The stores and the consumer groups of a system. */
export interface Members {
  services: OpenService[];
  publishers: (Publisher & { partsOf: PartsOf | undefined; continuity: ServicePorts['continuity'] })[];
  consumers: GroupConsumer[];
  /** Returns the same ports at each call for a service. */
  portsOf(service: DeclaredService): ServicePorts;
}

/** Creates the parts of each service without starting them, to learn how they derive events and keep positions. */
export function openMembers(options: RecoveryOptions): Members {
  const { services } = new Run({ ...options, dryRun: false });
  const portsOf = (wanted: DeclaredService) =>
    services.find(({ declared }) => declared === wanted)?.ports ?? options.portsOf(wanted);
  const members: Members = { services, publishers: [], consumers: [], portsOf };
  for (const { name: service, declared, ports, parts } of services) {
    const { store, log, continuity } = ports;
    const created = [...parts.values()];
    const partsOf = derivedEventsOf(created);
    if (store && log) members.publishers.push({ service, store, log, partsOf, continuity });
    const stored = created.flatMap((part) => part?.positions ?? []);
    members.consumers.push(...consumersOf(declared, ports, stored));
  }
  return members;
}
