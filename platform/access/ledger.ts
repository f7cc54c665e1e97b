import type { System } from '@tradewind/declaration/system.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { requireDatabaseUrl, openBrokers } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import { createLedgerCheck } from './ledger-check.ts';

/** The ledger of a platform that runs in another process. */
export interface LedgerConnection {
  check(acknowledged?: () => Iterable<string>): Promise<CheckResult>;
  close(): Promise<void>;
}

/** Connects to a running platform's ledger, as read-only users if the platform has users. */
export async function openLedger(system: System, reach: ConnectionInfo): Promise<LedgerConnection> {
  const brokers = await openBrokers(reach, 'ledger');
  return {
    check: createLedgerCheck(system, (name) => requireDatabaseUrl(reach.databases, name), brokers),
    close: () => brokers.close(),
  };
}
