import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Scope } from './short/scope.ts';

export interface RecoveryOptions {
  system: { services: readonly DeclaredService[] };
  runtime: Pick<ServiceRuntime, 'clock' | 'random' | 'logger'>;
  /**
   * Returns the ports of a service, and is called once for each. Recovery needs `store`, `log` and `lot`. Without `tasks`
   * it does not see the commands that wait in the service's queues. A port without an adapter gets its simulated one.
   */
  portsOf(service: DeclaredService): ServicePorts;
  settingsOf?: ((service: DeclaredService) => SettingValues) | undefined;
  /** Without a scope, everything is compared. */
  scope?: Scope | undefined;
  /** Reports what a recovery would do, and writes nothing. This is safe beside running services. */
  dryRun?: boolean | undefined;
  /**
   * For a dry run or a scope: declares that no service is running. No message then counts as in flight, and the queues are read,
   * which requeues their messages, perhaps in another order.
   */
  isAlone?: boolean | undefined;
  /**
   * For a dry run beside running services: whether they refuse work or lack their log, so that no backlog can shrink.
   */
  isStalled?: (() => Promise<boolean>) | undefined;
  /** Lets a service serve again even though some events are missing from both its database and the log. */
  acceptLoss?: boolean | undefined;
  /** Stops the recovery between two batches, with the signal's reason as its error. The next recovery goes on from there. */
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: RecoveryProgress) => void) | undefined;
}

export interface RecoveryProgress {
  /** `events`: the log is compared with the store. `sagas`: the stores are compared with the sagas. */
  phase: 'events' | 'sagas';
  service: string;
  /** The number of records or events that have been read in this phase for this service. */
  done: number;
  total?: number;
}
