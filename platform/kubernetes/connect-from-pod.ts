import type { Platform } from '@tradewind/running-system/platform.ts';
import { openBrokers } from '@tradewind/running-system/brokers.ts';
import { openLedger } from '@tradewind/running-system/ledger.ts';
import { openStatusReader } from '@tradewind/running-system/status-reader.ts';
import { databasesOf } from '@tradewind/running-system/databases.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { readGatewayUrl } from './gateway-url.ts';
import { openIssuerFromFile } from './token-issuer.ts';
import { readConnectionInfo } from './connection-info.ts';

/**
 * Connects to the platform in this process's own cluster, using its environment variables.
 * @throws CodedError `config-invalid`, and what its servers throw
 */
export async function connectFromPod(system: System, env: NodeJS.ProcessEnv): Promise<Platform> {
  const origin = readGatewayUrl(env);
  const reach = readConnectionInfo(databasesOf(system), env);
  const issuer = await openIssuerFromFile(env);
  const ledger = await openLedger(system, reach);
  const brokers = await openBrokers(reach);
  const observer = openStatusReader(system, {
    databases: reach.databases,
    brokers,
    gateway: async () => ({ origin, token: await issuer.issue({ operator: 'demo' }) }),
  });
  return {
    origin,
    folder: '',
    token: (subject) => issuer.issue(subject),
    status: () => observer.status(),
    checkLedger: (acknowledged) => ledger.check(acknowledged),
    async stop() {
      await observer.close();
      await Promise.all([ledger.close(), brokers.close()]);
    },
  };
}
