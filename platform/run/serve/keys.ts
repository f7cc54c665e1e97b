import { configErrors } from '@tradewind/chassis/config.ts';
import { splitHosts } from '@tradewind/chassis/postgres/hosts.ts';
import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Environment } from '../running-system/local-config.ts';
import type { KeysLocation } from '../running-system/one-database/open.ts';

const ACCEPT = 'or accept that with PERSONAL_KEYS_IN_DATABASE=true';
const RISK = "an erased person's key would stay in the backups of their data";

/**
 * Decides where the keys of personal fields are kept. They stay out of the data's backups, unless a setting accepts that.
 * @throws CodedError `config-invalid`
 */
export function placeKeys({ services }: System, env: Environment): KeysLocation {
  const url = env[KEYS_VARIABLE] || undefined;
  const refuse = (text: string): never => {
    throw configErrors.error('config-invalid', `${KEYS_VARIABLE}: ${text}`);
  };
  if (env['PERSONAL_KEYS_IN_DATABASE'] === 'true')
    return url === undefined ? 'in-database' : refuse('must not be set with PERSONAL_KEYS_IN_DATABASE=true');
  const sealing = services.find(({ personal }) =>
    personal?.fields.some(({ setting }) => setting === undefined || env[setting] === 'true'),
  );
  if (url === undefined && sealing)
    refuse(
      `is missing, and ${sealing.name} has personal fields. In the same database, ${RISK}: name another server, ${ACCEPT}`,
    );
  const own = [env['DATABASE_URL'], env['DATABASE_DIRECT_URL']].flatMap(serversOf);
  if (serversOf(url).some((server) => own.includes(server)))
    refuse(`is on the server of DATABASE_URL, so ${RISK}: name another server, ${ACCEPT}`);
  return { url };
}

/** Lists the servers of a URL. Some providers have one host for all their servers, and tell them apart by a dot in the user. */
function serversOf(url: string | undefined): string[] {
  const parsed = url?.startsWith('postgres') ? splitHosts(url).flatMap((each) => URL.parse(each) ?? []) : [];
  return parsed.map(({ hostname, port, username }) => `${username.split('.')[1] ?? ''}@${hostname}:${port || 5432}`);
}
