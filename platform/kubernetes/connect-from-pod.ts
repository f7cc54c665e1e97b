import type { System } from '@tradewind/core/systems/system.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { openStatusReader } from '@tradewind/run/running-system/status-reader.ts';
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
