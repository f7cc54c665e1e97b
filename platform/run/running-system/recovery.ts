import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { taskTopologyOf } from '@tradewind/core/services/access.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Log } from '@tradewind/log/port.ts';
import { recoverSystem, type SystemRecoveryOptions } from '@tradewind/upkeep/recovery/system/recover.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import type { Environment } from './local-config.ts';
import { withOwnerPorts, type OwnerAccess } from './owner-ports.ts';
import { readGivenSettings } from './stored-ports.ts';
import { recoverWithoutDeleted } from './tenants/recover.ts';
import { withTenantSite } from './tenants/site.ts';

export { RECOVERY_LOCK, type OwnerAccess } from './owner-ports.ts';

export type RecoveryRequest = Omit<SystemRecoveryOptions, 'system' | 'runtime' | 'portsOf' | 'settingsOf'> & {
  /** The environment with the settings of the services. */
  env: Environment;
};

/**
 * Recovers a platform through connections of its own.
 * @throws Error in one line if another recovery runs
 */
export async function recoverPlatform(
  system: System,
  accessAs: OwnerAccess,
  { env, ...request }: RecoveryRequest,
): Promise<SystemReport> {
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }) };
  const settingsOf = (declared: DeclaredService) => readGivenSettings(declared, env);
  const { dryRun, signal } = request;
  return withOwnerPorts(system, accessAs, { env, isExclusive: !dryRun }, async (ports) => {
    if (!dryRun) await declareQueues(ports);
    const recover = (hide = (log: Log) => log, onAdmitted?: () => Promise<void>) => {
      const portsOf = (declared: DeclaredService): ServicePorts => {
        const own = ports.get(declared) ?? { wakeup: localWakeup() };
        return { ...own, log: own.log && hide(own.log) };
      };
      return recoverSystem({ ...request, system, runtime, portsOf, settingsOf, onAdmitted });
    };
    if (!system.tenants) return recover();
    return withTenantSite({ system, accessAs, signal }, ports, (site) => recoverWithoutDeleted(site, request, recover));
  });
}

/**
 * Declares the services' queues, which the broker may have lost. It is also needed because a RabbitMQ client reports
 * the depths only of queues that it has declared.
 */
async function declareQueues(ports: Map<DeclaredService, ServicePorts>): Promise<void> {
  for (const [declared, { tasks }] of ports) await tasks?.declare(taskTopologyOf(declared));
}
