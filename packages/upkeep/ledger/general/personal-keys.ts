import type { KeyName } from '@tradewind/core/privacy/cipher.ts';
import { missingKeys } from '@tradewind/core/privacy/keys/missing.ts';
import { keyIdsAt } from '@tradewind/core/privacy/keys/open.ts';
import { PERSONAL_KEYS, type KeyIds } from '@tradewind/core/privacy/keys/port.ts';
import type { AuditContext, AuditRun } from '../audit.ts';
import type { OwnSource } from '../sources.ts';

const keyIds: OwnSource<KeyIds> = { postgres: (url) => keyIdsAt(url(PERSONAL_KEYS)), memory: ({ keys }) => keys };

/**
 * Checks that the encryption key of each personal value exists, unless its person was erased. A continued check also
 * verifies all keys, since the key store may have been restored from a backup. Until a value is encrypted, it reads and
 * reports nothing.
 */
export function personalKeysExist(context: AuditContext): AuditRun {
  const byService = new Map(context.system.services.map(({ name, personal }) => [name, personal]));
  const needed = context.keep<KeyName>('personal keys');
  return {
    on: {
      event({ service, envelope }) {
        for (const name of byService.get(service)?.keysIn(envelope) ?? [])
          needed.set(`${name.key} ${name.subject}`, name);
      },
    },
    async findings() {
      const { judged = 0 } = await needed.review(() => ({ counts: { judged: 1 }, open: false }));
      if (judged === 0) return [];
      const breaches = context.breaches();
      const names = function* () {
        for (const [, name] of needed.entries()) yield name;
      };
      for await (const { subject, key } of missingKeys(context.open(keyIds), names()))
        breaches.add(subject, `the key ${key} is missing, though this person was not erased`);
      const says = 'each sealed value has its key, or its person is erased';
      return [{ name: 'personal-keys-exist', says, kind: 'always', judged, of: 'keys', inFlight: 0, breaches }];
    },
  };
}
