import type { PlatformStatus } from '@tradewind/console/status.ts';
import type { StorageReport } from '@tradewind/console/storage.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { openBrokers, type BrokerConnections } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import type { LedgerChecks } from './ledger-check.ts';
import { openLazily } from './open-lazily.ts';
import type { StatusSources } from './read-status.ts';

/** The databases, the log and the work queue of an installation, as the commands and the console read them. */
export interface Servers {
  system: System;
  brokers(): Promise<Pick<BrokerConnections, 'log' | 'tasks'>>;
  /** @param gateway is asked for the counts that the system declares */
  status(gateway: StatusSources['gateway']): Promise<PlatformStatus>;
  storage(): Promise<StorageReport>;
  checkLedger: LedgerChecks['check'];
  listBreaches: LedgerChecks['listBreaches'];
}

export interface ConnectedServers extends Servers, AsyncDisposable {
  /** Opens the connections to the brokers now, so that a server that is down is noticed at once. */
  connect(): Promise<void>;
}

/**
 * Reaches the servers of a system that runs in other processes. Each connection opens at its first use, and loads its
 * modules only then. The ledger always reads as its own, read-only user.
 * @param as the user of the brokers for all else
 */
export function connectServers(
  system: System,
  reach: ConnectionInfo,
  as: 'operator' | 'ledger' = 'operator',
): ConnectedServers {
  const brokers = openLazily(() => openBrokers(reach, as));
  const ledger = openLazily(async () => (await import('./ledger.ts')).openLedger(system, reach));
  const reader = openLazily(async () => {
    const { openStatusReader } = await import('./status-reader.ts');
    return openStatusReader(system, reach.databases, await brokers.get());
  });
  return {
    system,
    brokers: brokers.get,
    status: async (gateway) => (await reader.get()).status(gateway),
    storage: async () => (await import('./storage/measure.ts')).measureStorage(system, reach.databases),
    checkLedger: async (acknowledged, options) => (await ledger.get()).check(acknowledged, options),
    listBreaches: async (choose, onProgress) => (await ledger.get()).listBreaches(choose, onProgress),
    async connect() {
      await ledger.get();
      await brokers.get();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([ledger.close(), reader.close().finally(brokers.close)]);
    },
  };
}
