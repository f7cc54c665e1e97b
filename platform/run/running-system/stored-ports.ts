import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import { readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import { defaultsOf } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { openStorage } from '@tradewind/host/open-storage.ts';
import { ServiceResources } from '@tradewind/host/resources.ts';
import { Registry } from 'prom-client';
import { requireDatabaseUrl } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import type { Environment } from './local-config.ts';

/** Creates the resources of a command that works on a service's data. They log nothing, and try each connection once. */
export function createToolResources(name: string): ServiceResources {
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
  return new ServiceResources(name, runtime, { ...runtime, until: 0, signal: AbortSignal.abort() });
}

/** Returns the function that finds the URL of a service's database by its variable. */
export function databaseUrlsOf(
  declared: DeclaredService,
  { databases }: Pick<ConnectionInfo, 'databases'>,
): (variable: string) => string {
  return (variable) => requireDatabaseUrl(databases, accessOf(declared).databases[variable] ?? variable);
}

/**
 * Opens what a service stores. A port without a database calls an external system, such as a payment provider, which a
 * command must not touch, so it stays closed.
 */
export function openStoredPorts(
  declared: DeclaredService,
  reach: Pick<ConnectionInfo, 'databases'>,
  env: Environment,
  resources: ServiceResources,
): ReturnType<typeof openStorage> {
  const stored = { ...declared, ports: declared.ports.filter(({ database }) => database) };
  const [url, settings] = [databaseUrlsOf(declared, reach), readGivenSettings(declared, env)];
  return openStorage(stored, { url, settings, embedded: true, isTool: true }, resources);
}

/** Reads the settings that are set in `env`. Required ones may be missing, since the ports that need them stay closed. */
export function readGivenSettings(declared: DeclaredService, env: Environment) {
  const settings = Object.fromEntries(Object.entries(declared.settings).filter(([name]) => env[name]));
  return { ...defaultsOf(declared), ...readSettings({ ...declared, settings }, env) };
}
