import type { System } from '@tradewind/core/systems/system.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { connectServers } from '@tradewind/run/running-system/servers.ts';
import { readConnectionInfo } from './connection-info.ts';
import { readGatewayUrl } from './gateway-url.ts';
import { openIssuerFromFile } from './token-issuer.ts';

/**
 * Connects to the platform in this process's own cluster, using its environment variables.
 * @throws CodedError `config-invalid`, and what its servers throw
 */
export async function connectFromPod(system: System, env: NodeJS.ProcessEnv): Promise<Platform> {
  const origin = readGatewayUrl(env);
  const reach = readConnectionInfo(databasesOf(system), env);
  const issuer = await openIssuerFromFile(env);
  const servers = connectServers(system, reach);
  await servers.connect();
  return {
    origin,
    folder: '',
    token: (subject) => issuer.issue(subject),
    status: () => servers.status(async () => ({ origin, token: await issuer.issue({ operator: 'demo' }) })),
    checkLedger: servers.checkLedger,
    stop: async () => servers[Symbol.asyncDispose](),
  };
}
