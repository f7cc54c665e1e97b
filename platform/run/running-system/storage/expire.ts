import type { Stoppable } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isBeingFilled } from '@tradewind/host/postgres/await-move.ts';
import type { RetentionJob } from '@tradewind/upkeep/retention/job.ts';
import { startExpiry } from '@tradewind/upkeep/retention/schedule.ts';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { openBrokers, requireDatabaseUrl } from '../brokers.ts';
import { databasesOf } from '../databases.ts';
import type { OwnerAccess } from '../recovery.ts';
import { createToolResources, openStoredPorts } from '../stored-ports.ts';
import { openRemoved } from './removed.ts';

/** Opens the job of retention for a platform that runs in other processes. It opens the personal keys only if a `closed` may need them. */
export function openRetentionJob(system: System, accessAs: OwnerAccess, keysUrl?: string) {
  return openStoppable(async (cleanup): Promise<RetentionJob> => {
    for (const { name, owner } of databasesOf(system))
      if (await isBeingFilled(requireDatabaseUrl(accessAs(owner).databases, name)))
        throw new Error(`nothing expires while a move is filling the database ${name}`);
    const storing = system.services.find(({ needs }) => needs.store);
    const brokers = storing && (await openBrokers(accessAs(storing.name)));
    cleanup.defer(async () => brokers?.close());
    const logger = systemLogger({ level: 'warn' });
    const keys = await openKeys(system, keysUrl).catch(
      (err: unknown) => void logger.warn({ err }, 'the personal keys cannot be opened'),
    );
    cleanup.defer(async () => keys?.close());
    const ports = new Map<DeclaredService, ReturnType<RetentionJob['portsOf']>>();
    for (const declared of system.services) {
      const resources = createToolResources(declared.name);
      cleanup.defer(() => resources.close());
      ports.set(declared, {
        ...(await openStoredPorts({ ...declared, ports: [] }, accessAs(declared.name), {}, resources)),
        log: brokers?.log,
        keys,
      });
    }
    return {
      system,
      portsOf: (declared) => ports.get(declared) ?? {},
      runtime: { clock, random, logger },
      openRemoved: () => openRemoved(system, accessAs),
    };
  });
}

async function openKeys({ services }: System, url: string | undefined) {
  const isNeeded = services.some(
    ({ personal, parts }) => personal && parts.some(({ kind, expires }) => kind === 'aggregate' && expires),
  );
  return url && isNeeded ? openKeyStore(url) : undefined;
}

/** Runs the passes of retention in this process, if the system has it. */
export async function startRetention(system: System, accessAs: OwnerAccess, keysUrl?: string): Promise<Stoppable> {
  if (!system.retention) return { stop: async () => undefined };
  const job = await openRetentionJob(system, accessAs, keysUrl);
  const passes = startExpiry(job);
  return { stop: () => passes.stop().finally(job.stop) };
}
