import type { ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { LogEntry } from '@tradewind/chassis/system/logger.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole, type ConsoleSources } from '@tradewind/console/mount.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { traceLogLines } from '@tradewind/host/tracing/failures.ts';
import { readStatusOf } from '../assembly/status.ts';
import { locate } from '../loader/faults/describe-fault.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import { createLedgerChecks, toLedgerReport } from '../running-system/ledger-check.ts';
import { withKeyStore } from '../running-system/personal-keys.ts';
import { measureStorage } from '../running-system/storage/measure.ts';
import type { RunningSystem, RunSystemOptions } from './run-system.ts';
import type { Services } from './start-services.ts';

/** The console of a process that is about to start. Its traces are those of this process alone. */
export interface PreparedConsole {
  collect: RunSystemOptions['collect'];
  /** Adds the lines of the log to their traces. */
  observe(entry: LogEntry): void;
  /** @param origin returns where this process listens. */
  mountOn(running: RunningSystem, origin: () => string): NonNullable<ListenOptions['mounts']>;
}

/** Bundles the console. It acts with the token of the operator who has opened it, and hands out none. */
export async function prepareConsole(system: System): Promise<PreparedConsole> {
  const files = await bundle(system.console);
  const traces = new TraceStore();
  return {
    collect: (span) => traces.add(span),
    observe: traceLogLines({ collect: (span) => traces.add(span), clock, locate }),
    mountOn: (running, origin) => (app) =>
      mountConsole(app, files, { ...createSources(system, running, origin), traces }, running.tokens),
  };
}

function createSources(system: System, running: RunningSystem, origin: () => string): ConsoleSources {
  const { reach } = running.database;
  const current = (): Services => {
    const services = running.current();
    if (!services) throw new Error('the services are stopped');
    return services;
  };
  const url = (name: string) => requireDatabaseUrl(withKeyStore(reach), name);
  // The checks of one start share a queue, so that the memory of several does not add up.
  const checks = new WeakMap<Services, ReturnType<typeof createLedgerChecks>>();
  return {
    system: outlineOf(system, manifestOf(system)),
    brokers: async () => current().brokers,
    status: async (token = '') => readStatusOf(system, current(), async () => ({ origin: origin(), token })),
    storage: () => measureStorage(system, reach.databases),
    async ledger() {
      const services = current();
      const own = checks.get(services) ?? createLedgerChecks(system, url, services.brokers, reach);
      checks.set(services, own);
      return toLedgerReport(await own.check());
    },
  };
}
