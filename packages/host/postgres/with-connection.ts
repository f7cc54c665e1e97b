import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { applyStandardSettings } from '@tradewind/chassis/postgres/standard.ts';
import { startupErrors } from '../errors.ts';
import { connectChecked } from './check-database.ts';

const QUERY_TIMEOUT_MS = 30_000;
const SETTINGS = {
  synchronous_commit: 'on',
  enable_seqscan: 'off',
  jit: 'off',
  transaction_timeout: String(QUERY_TIMEOUT_MS),
};

/** Throws an error of the driver or the server as `server-unreachable`, if a retry may help. */
export function rethrowAsStartupError(error: unknown): never {
  throw mapTransientErrors(startupErrors, 'server-unreachable')(error);
}

/**
 * Runs `work` on a connection of its own.
 * @throws CodedError `server-refused` · `server-unreachable` (canRetry), or what `work` throws
 */
export async function withConnection<T>(url: string, work: (connection: Connection) => Promise<T>): Promise<T> {
  const client = await connectChecked({ url, schemas: ['views'], queryTimeoutMs: QUERY_TIMEOUT_MS });
  try {
    await applyStandardSettings(client, SETTINGS);
    return await work(client);
  } catch (error) {
    return rethrowAsStartupError(error);
  } finally {
    await client.end();
  }
}

/**
 * Runs `work`, which needs no session, on a connection of the process's shared pool, or else on one of its own.
 * @throws as `withConnection`
 */
export async function withAnyConnection<T>(url: string, work: (connection: Connection) => Promise<T>): Promise<T> {
  if (!SharedPool.of(url)) return withConnection(url, work);
  const options = { url, schemas: ['views'], connections: 1, settings: SETTINGS, queryTimeoutMs: QUERY_TIMEOUT_MS };
  return new StandardPool(options).withConnection(work).catch(rethrowAsStartupError);
}
