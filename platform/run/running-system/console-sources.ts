import { readIncidents } from '@tradewind/console/incidents/read.ts';
import type { ConsoleSources } from '@tradewind/console/mount.ts';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import { toLedgerReport } from './ledger-check.ts';
import type { StatusSources } from './read-status.ts';
import type { Servers } from './servers.ts';

/**
 * Returns what the console shows in every topology. Its host adds what only it knows, such as traces and replicas.
 * @param gateway gets the token of the operator, if the console asks for one
 */
export function consoleSourcesOf(
  servers: Servers,
  gateway: (token?: string) => ReturnType<StatusSources['gateway']>,
): ConsoleSources {
  const system = outlineOf(servers.system);
  const status = (token?: string) => servers.status(() => gateway(token));
  return {
    system,
    brokers: servers.brokers,
    status,
    incidents: async (token) => readIncidents(system, await gateway(token), () => status(token)),
    storage: servers.storage,
    ledger: async () => toLedgerReport(await servers.checkLedger()),
  };
}
