import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { ERASED, mapEntries } from '@tradewind/messages/personal.ts';
import { decrypt, isSealed, type Sealed } from './cipher.ts';
import { privacyErrors } from './errors.ts';
import type { Keyring } from './keyring.ts';

// A sealed value outlives the schema that has marked it, if its event, view or service is removed. This file finds and
// opens such values by their form.

/** No more names than these are tried for the field of one value. */
const MAX_NAMES = 4_096;

/** Lists the sealed values in some data, each with the keys that lead to it. */
export function sealedIn(data: unknown): (Sealed & { path: string[] })[] {
  const all: (Sealed & { path: string[] })[] = [];
  replaceSealed(data, (value, path) => (all.push({ ...value, path }), value));
  return all;
}

/**
 * Opens the sealed values of some people. Those of other people, and of erased ones, become the default placeholder.
 * @throws CodedError `keys-unavailable` · `personal-key-unavailable` · `sealed-value-invalid`
 */
export async function openUnmarked<Data>(
  data: Data,
  keyring: Keyring,
  isWanted: (subject: string) => boolean,
): Promise<Data> {
  const wanted = sealedIn(data).filter(({ subject }) => isWanted(subject));
  const keys = wanted.length > 0 ? await keyring.toOpen(wanted) : undefined;
  return replaceSealed(data, (value, path) => {
    const secrets = keys?.get(value.subject);
    const secret = secrets === 'erased' ? undefined : secrets?.get(value.key);
    return secret === undefined ? ERASED : decryptAt(path, value, secret);
  }) as Data;
}

/** Opens the values of one person in an event, and lists those that are not erased. @param names the person's in the key store */
export async function describeUnmarked(stored: Envelope, keyring: Keyring, names: string[]) {
  const event = await openUnmarked(stored, keyring, (subject) => names.includes(subject)).catch(orSealed(stored));
  const personal = sealedIn(stored.data).flatMap(({ subject, path }) => {
    const value = path.reduce((around, key) => asRecord(around)[key], event.data);
    return names.includes(subject) && value !== ERASED ? { field: path.join('.'), kept: 'sealed' as const, value } : [];
  });
  return { event, personal };
}

/** A value that cannot be decrypted is shown encrypted, so that it does not keep an administrator from erasing the person. */
export function orSealed<Data>(sealed: Data): (error: unknown) => Data {
  return (error) => {
    if (privacyErrors.is(error, 'personal-key-unavailable') || privacyErrors.is(error, 'sealed-value-invalid'))
      return sealed;
    throw error;
  };
}

function replaceSealed(
  data: unknown,
  replace: (value: Sealed, path: string[]) => unknown,
  path: string[] = [],
): unknown {
  if (typeof data !== 'object' || data === null) return data;
  if (isSealed(data) && typeof data.subject === 'string') return replace(data, path);
  return mapEntries(data, (key, inner) => replaceSealed(inner, replace, [...path, key]));
}

/** The cipher is bound to the field's name, which is the end of the path with `*` for each key of a list or a record. */
function decryptAt(path: string[], { $sealed, subject }: Sealed, secret: string): unknown {
  let names: string[][] = [[]];
  for (const key of path.toReversed()) {
    names = names.flatMap((rest) => [key, '*'].map((each) => [each, ...rest])).slice(0, MAX_NAMES);
    for (const name of names)
      try {
        return decrypt($sealed, secret, [subject, name.join('.')]);
      } catch {
        continue;
      }
  }
  throw privacyErrors.error('sealed-value-invalid', `the sealed value of ${subject} at ${path.at(-1)} does not open`);
}
