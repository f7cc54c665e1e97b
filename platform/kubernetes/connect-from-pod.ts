import type { Platform } from '@tradewind/access/platform.ts';
import { openBrokers } from '@tradewind/access/brokers.ts';
import { openLedger } from '@tradewind/access/ledger.ts';
import { ledgerSystem } from '@tradewind/shop/ledger/system.ts';
import { fetchOrderCounts, openStatusReader } from '@tradewind/compose/fleet/status-reader.ts';
import { readGatewayUrl } from './gateway-url.ts';
import { openIssuerFromFile } from './token-issuer.ts';
import { readConnectionInfo } from './connection-info.ts';

/** The platform in the cluster that this process is in too, as its variables say. @throws CodedError `config-invalid`, and what its servers throw */
export async function connectFromPod(env: NodeJS.ProcessEnv): Promise<Platform> {
  const origin = readGatewayUrl(env);
  const reach = readConnectionInfo(env);
  const issuer = await openIssuerFromFile(env);
  const ledger = await openLedger(ledgerSystem, reach);
  const brokers = await openBrokers(reach);
  const observer = openStatusReader({
    databases: reach.databases,
    brokers,
    counts: async () => fetchOrderCounts(origin, await issuer.issue({ operator: 'demo' })),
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
