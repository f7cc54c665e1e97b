import { configErrors } from '@tradewind/chassis/config.ts';
import { missingKeys } from '@tradewind/core/privacy/keys/missing.ts';
import { KEYS_VARIABLE, type KeyIds } from '@tradewind/core/privacy/keys/port.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import { withAnyConnection } from './with-connection.ts';

const NEWEST_EVENTS = 'select stream, version, envelope from events order by position desc limit 1000';

/**
 * Checks that a key store is the one of a service's events, by the newest of them.
 * @throws CodedError `config-invalid` if they have sealed values, and the store knows none of their people
 */
export async function checkKeyStore({ name, personal }: DeclaredService, url: string, keys?: KeyIds): Promise<void> {
  if (!personal || !keys) return;
  const { rows } = await withAnyConnection(url, (each) =>
    each.query<{ stream: string; version: number; envelope: StoredEnvelope }>(NEWEST_EVENTS),
  );
  const wanted = rows.flatMap(({ stream, version, envelope }) => [
    ...personal.keysIn(restoreEnvelope(envelope, stream, version)),
  ]);
  const missing = [];
  for await (const each of missingKeys(keys, wanted)) missing.push(each);
  if (wanted.length === 0 || missing.length < wanted.length) return;
  throw configErrors.error(
    'config-invalid',
    `${KEYS_VARIABLE}: this store has none of the keys of the newest events of ${name}. Name the store that is in use, or restore its backup`,
  );
}
