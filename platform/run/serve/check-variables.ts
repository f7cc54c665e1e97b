import { configErrors, readConfig } from '@tradewind/chassis/config.ts';
import { TlsUnchosen, withTlsChoice } from '@tradewind/chassis/postgres/tls.ts';
import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import { readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { identityConfig } from '@tradewind/gateway/config.ts';
import { readAudience } from '@tradewind/gateway/tokens/system/open.ts';
import { checkEach } from '@tradewind/messages/refusals.ts';
import { z } from 'zod';
import type { Environment } from '../running-system/local-config.ts';
import { readOneDatabaseConfig } from '../running-system/one-database/config.ts';
import { serveSchema } from './config.ts';
import { placeKeys } from './keys.ts';
import { readSystemConfig } from './run-system.ts';

/** Checks the variables of `serve` one group at a time, so that `gatherRefusals` gets the faults of all. */
export function checkVariables(system: System, env: Environment): void {
  checkEach(
    () => readConfig(serveSchema, env),
    () => readOneDatabaseConfig(system, env),
    () => placeKeys(system, env),
    ...system.services.map((each) => () => readSettings(each, env)),
    () => readSystemConfig(system, env),
    () => namesProvider(env) && readAudience(readConfig(z.object(identityConfig), env)),
    ...['DATABASE_URL', 'DATABASE_DIRECT_URL', KEYS_VARIABLE].map((name) => () => checkTls(name, env)),
  );
}

/** Whether any variable of an identity provider is set. */
export function namesProvider(env: Environment): boolean {
  return Object.keys(identityConfig).some((name) => env[name]);
}

function checkTls(name: string, env: Environment): void {
  const url = env[name];
  if (url?.startsWith('postgres') && URL.canParse(url) && withTlsChoice(url, env) === undefined)
    throw configErrors.error('config-invalid', `${name}: ${new TlsUnchosen().message}`);
}
