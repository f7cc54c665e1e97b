import { accessOf, databaseVariable, canShareCommits } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { z } from 'zod';
import {
  addressesOf,
  databaseConfig,
  logConfig,
  peersConfig,
  peerVariable,
  processConfig,
  tasksConfig,
  topicsConfig,
  sharingConfig,
} from './config.ts';

/** Returns all environment variables of a service's process: those of the ports that it needs, and its own settings. */
export function configOf(declared: DeclaredService): z.ZodObject<typeof processConfig> {
  const { log, tasks, calls } = accessOf(declared);
  const ofPorts: object = {
    ...(calls.length > 0 && peersConfig),
    ...databasesConfigOf(declared),
    ...(log && { ...logConfig, ...topicsConfig }),
    ...(tasks && tasksConfig),
    ...(canShareCommits(declared) && sharingConfig),
    ...Object.fromEntries(declared.needs.calls.map((call) => [peerVariable(call.service), addressConfigOf(call)])),
    ...declared.settings,
  };
  return z.object({ ...processConfig, ...ofPorts });
}

/** Returns the variables that name the databases of a service. */
export function databasesConfigOf(declared: DeclaredService): Record<string, typeof databaseConfig.DATABASE_URL> {
  const { DATABASE_URL: url } = databaseConfig;
  const ofPorts = declared.ports.filter(({ database }) => database === 'own');
  return {
    ...('DATABASE_URL' in accessOf(declared).databases && databaseConfig),
    ...Object.fromEntries(
      ofPorts.map((port) => [databaseVariable(port), url.describe(`Database of the port \`${port.name}\``)]),
    ),
  };
}

function addressConfigOf({ service, optional }: DeclaredService['needs']['calls'][number]): z.ZodType {
  const addresses = addressesOf(service);
  return optional
    ? addresses
        .optional()
        .describe(`Where ${service} listens, written as for the gateway. Without it, ${service} is not asked`)
    : addresses;
}
