import { PostgresClient, type PostgresClientOptions } from './client.ts';
import { applyStandardSettings, standardTypes, type SessionSettings } from './standard.ts';

const HEARTBEAT_MS = 2_000;

/**
 * The settings of a read-only transaction that sends heartbeats. Its locks hold up only a migration, and its reader may
 * compute for long, so it may be silent for longer than others.
 */
export const SNAPSHOT_SETTINGS = { idle_in_transaction_session_timeout: '60s' };

/** A connection for the platform's own SQL, which no setting of the server or of the process can change. */
export class StandardClient extends PostgresClient {
  constructor(options: PostgresClientOptions) {
    super({ types: standardTypes, ...options });
    this.on('error', () => undefined); // The running statement rejects with the same error.
  }

  /** Connects and applies the settings. The URL must not lead through a pooler in transaction mode. */
  async openSession(settings?: SessionSettings): Promise<void> {
    await this.connect();
    await applyStandardSettings(this, settings);
  }
}

/**
 * Sends an empty statement now and then while a client waits, until it ends. So the server's limit on idle time ends the
 * session only if this process has hung.
 * @param place where the client may wait for long
 */
export function sendHeartbeats(client: PostgresClient, place: 'in-transaction' | 'between-transactions'): void {
  const status = place === 'in-transaction' ? 'T' : 'I';
  const timer = setInterval(() => {
    if (client.readyForQuery && client.getTransactionStatus() === status) client.query('select').catch(() => undefined);
  }, HEARTBEAT_MS).unref();
  client.once('end', () => clearInterval(timer));
}
