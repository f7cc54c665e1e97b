import { isDeepStrictEqual } from 'node:util';
import type { PersonalField, PersonalValue } from '@tradewind/messages/personal.ts';
import { decrypt, encrypt, isSealed, joinSecrets, NONCE_BYTES, type Sealed, type SealedBox } from './cipher.ts';
import type { Keyring, Secrets } from './keyring.ts';
import { KnownValues } from './known-values.ts';
import { keysOf, valuesOf, type Walk } from './personal-messages.ts';

/**
 * Seals and opens personal values. Its methods throw CodedError `keys-unavailable` and `personal-key-unavailable` (both
 * canRetry), and `sealed-value-invalid`.
 */
export class Sealer {
  readonly keyring: Keyring;
  /** Whether new values of a field are encrypted. Values that are encrypted already are decrypted either way. */
  readonly seals: (field: PersonalField) => boolean;
  /** The values that have passed here in clear. */
  readonly known: KnownValues;

  constructor(keyring: Keyring, seals: (field: PersonalField) => boolean) {
    this.keyring = keyring;
    this.seals = seals;
    this.known = new KnownValues(keyring);
  }

  /** Seals the values that are not sealed yet. A value of an erased person becomes its placeholder. */
  async seal<Data>(walk: Walk<Data>): Promise<Data> {
    const isDue = ({ field, value }: PersonalValue) => this.seals(field) && !isSealed(value);
    const subjects = valuesOf(walk).flatMap((found) => (isDue(found) ? [found.subject] : []));
    const keys = subjects.length > 0 ? await this.keyring.toSeal(subjects) : undefined;
    return walk((found) => (keys && isDue(found) ? this.#sealValue(found, keys.get(found.subject)) : found.value));
  }

  /** Whether sealing would put a placeholder in the place of a value, since its person is erased. */
  async wouldDrop(walk: Walk<unknown>): Promise<boolean> {
    const subjects = valuesOf(walk).flatMap(({ field, subject, value }) =>
      this.seals(field) && !isSealed(value) && !isDeepStrictEqual(value, field.erased) ? [subject] : [],
    );
    return subjects.length > 0 && [...(await this.keyring.toSeal(subjects)).values()].includes('erased');
  }

  /** Opens the sealed values. A value of an erased person becomes its placeholder. */
  async open<Data>(walk: Walk<Data>): Promise<Data> {
    const names = keysOf(valuesOf(walk));
    const keys = names.length > 0 ? await this.keyring.toOpen(names) : undefined;
    return walk(({ field, subject, value }) => {
      if (!isSealed(value)) return value;
      const secret = secretOf(keys?.get(subject), value.key);
      return secret === undefined ? field.erased : this.#noted(decrypt(value.$sealed, secret, [subject, field.name]));
    });
  }

  /**
   * Encrypts a value that has no schema, as a whole, with the keys of several people. If one of them is erased, the
   * result is empty.
   */
  async sealBox(value: unknown, subjects: string[], place: string[]): Promise<SealedBox> {
    const found = [...(await this.keyring.toSeal(subjects))].map(([subject, secrets]) => ({
      subject,
      ...firstOf(secrets),
    }));
    const keys = found.map(({ subject, key = '' }) => ({ subject, key }));
    const secrets = found.flatMap(({ secret }) => secret ?? []);
    if (secrets.length < found.length) return { $sealed: '', keys };
    return { $sealed: encrypt(value, joinSecrets(secrets), place, this.keyring.randomBytes(NONCE_BYTES)), keys };
  }

  /**
   * Decrypts what `sealBox` has encrypted.
   * @returns undefined if one of its people is erased
   */
  async openBox({ $sealed, keys }: SealedBox, place: string[]): Promise<unknown> {
    const found = await this.keyring.toOpen(keys);
    const secrets = keys.flatMap(({ subject, key }) => secretOf(found.get(subject), key) ?? []);
    return secrets.length < keys.length ? undefined : decrypt($sealed, joinSecrets(secrets), place);
  }

  #noted(value: unknown): unknown {
    this.known.add(value);
    return value;
  }

  #sealValue({ field, subject, value }: PersonalValue, secrets: Secrets | undefined): unknown {
    const { key, secret } = firstOf(secrets);
    if (key === undefined || secret === undefined) {
      // The person is erased, but the caller is about to cache a state that holds the clear value. A new epoch prevents
      // that.
      if (!isDeepStrictEqual(value, field.erased)) this.keyring.forget();
      return field.erased;
    }
    const $sealed = encrypt(this.#noted(value), secret, [subject, field.name], this.keyring.randomBytes(NONCE_BYTES));
    return { $sealed, subject, key } satisfies Sealed;
  }
}

function secretOf(secrets: Secrets | undefined, key: string): string | undefined {
  return secrets === 'erased' ? undefined : secrets?.get(key);
}

function firstOf(secrets: Secrets | undefined): { key?: string; secret?: string } {
  const [first] = secrets === 'erased' ? [] : (secrets ?? []);
  return first ? { key: first[0], secret: first[1] } : {};
}
