import type { ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { LogEntry } from '@tradewind/chassis/system/logger.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole, type ConsoleSources } from '@tradewind/console/mount.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { traceLogLines } from '@tradewind/host/tracing/failures.ts';
import { serversOfAssembly } from '../assembly/servers.ts';
import { locate } from '../loader/faults/describe-fault.ts';
import { consoleSourcesOf } from '../running-system/console-sources.ts';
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
  const current = (): Services => {
    const services = running.current();
    if (!services) throw new Error('the services are stopped');
    return services;
  };
  const servers = serversOfAssembly(system, running.database.reach, current);
  return consoleSourcesOf(servers, async (token = '') => ({ origin: origin(), token }));
}
