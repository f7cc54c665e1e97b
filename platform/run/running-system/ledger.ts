import type { System } from '@tradewind/core/systems/system.ts';
import { requireDatabaseUrl, openBrokers } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import { createLedgerChecks, type LedgerChecks } from './ledger-check.ts';
import { withKeyStore } from './personal-keys.ts';

/** The ledger of a platform that runs in another process. */
export interface LedgerConnection extends LedgerChecks {
  close(): Promise<void>;
}

/** Connects to a running platform's ledger, as read-only users if the platform has users. */
export async function openLedger(system: System, reach: ConnectionInfo): Promise<LedgerConnection> {
  const brokers = await openBrokers(reach, 'ledger');
  return {
    ...createLedgerChecks(system, (name) => requireDatabaseUrl(withKeyStore(reach), name), brokers, reach),
    close: () => brokers.close(),
  };
}
