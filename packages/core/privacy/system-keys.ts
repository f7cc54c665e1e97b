import { privacyErrors } from './errors.ts';
import type { Keyring } from './keyring.ts';
import { SYSTEM_SUBJECT } from './tenant-erasure.ts';

export { SYSTEM_SUBJECT };

/** What the runtime needs of the key store to keep personal values unique. */
export interface SystemKeys {
  /**
   * Returns a secret that belongs to no person, with its public id.
   * @param key the id of the secret. Without it, any is returned, and one is made if there is none.
   * @throws CodedError `personal-key-unavailable` · `keys-unavailable`
   */
  secret(key?: string): Promise<{ key: string; secret: string }>;
  /** Learns of all erasures so far, without waiting for the next poll. */
  learnErasures(): Promise<void>;
}

export function systemKeysOf(keyring: Keyring): SystemKeys {
  const subject = SYSTEM_SUBJECT;
  return {
    async secret(key) {
      const found = await (key === undefined ? keyring.toSeal([subject]) : keyring.toOpen([{ subject, key }]));
      const secrets = found.get(subject) ?? 'erased';
      const chosen = secrets !== 'erased' && [...secrets].find(([id]) => key === undefined || id === key);
      if (!chosen) throw privacyErrors.error('personal-key-unavailable', `the secret ${subject} was erased`);
      return { key: chosen[0], secret: chosen[1] };
    },
    learnErasures: async () => void (await keyring.stateOf(subject)),
  };
}
