import { z } from 'zod';
import { MAX_ACKNOWLEDGED, NAMED } from '../breaches.ts';
import { ledgerErrors } from '../errors.ts';

const signature = z.object({ by: z.string(), at: z.iso.datetime(), reason: z.string() });

const acknowledgement = signature.extend({
  id: z.int(),
  /** The number of breaches of each invariant. */
  invariants: z.record(z.string(), z.int()),
  /**
   * The subjects (streams, keys or ids) of the first breaches. Details are not kept, since they may quote stored data.
   */
  subjects: z.array(z.string()),
  /** The digest of each breach. A withdrawn acknowledgement has none. */
  digests: z.array(z.string()),
  withdrawn: signature.optional(),
});
const stored = z.object({ acknowledgements: z.array(acknowledgement) });

/** Who made or withdrew an acknowledgement, when and why. */
export type Signature = z.infer<typeof signature>;
/** A person's statement that some breaches are settled, so that they no longer fail a check. */
export type Acknowledgement = z.infer<typeof acknowledgement>;

/** A breach that a check has found, and that is not acknowledged. */
export interface OpenBreach {
  invariant: string;
  subject: string;
  detail: string;
  digest: string;
}

/**
 * Parses the stored list. Empty text is an empty list.
 * @param place names where the text is from, for the message.
 * @throws CodedError `acknowledgements-unreadable`
 */
export function parseAcknowledgements(text: string, place: string): Acknowledgement[] {
  try {
    return text.trim() === '' ? [] : stored.parse(JSON.parse(text)).acknowledgements;
  } catch (cause) {
    throw ledgerErrors.error('acknowledgements-unreadable', `${place} is not a list of acknowledgements`, { cause });
  }
}

export function stringifyAcknowledgements(acknowledgements: Acknowledgement[]): string {
  return `${JSON.stringify({ acknowledgements })}\n`;
}

/**
 * Returns the list with one more acknowledgement at its end.
 * @throws CodedError `acknowledgement-refused`
 */
export function acknowledge(list: Acknowledgement[], breaches: OpenBreach[], signed: Signature): Acknowledgement[] {
  if (list.reduce((sum, { digests }) => sum + digests.length, breaches.length) > MAX_ACKNOWLEDGED)
    refuse(
      `at most ${MAX_ACKNOWLEDGED.toLocaleString('en')} breaches can be acknowledged: repair some, or withdraw some`,
    );
  const byInvariant = [...Map.groupBy(breaches, ({ invariant }) => invariant)];
  const added = {
    id: (list.at(-1)?.id ?? 0) + 1,
    ...signed,
    invariants: Object.fromEntries(byInvariant.map(([name, each]) => [name, each.length])),
    subjects: [...new Set(breaches.map(({ subject }) => subject))].slice(0, NAMED),
    digests: breaches.map(({ digest }) => digest),
  };
  return [...list, added];
}

/**
 * Returns the list in which an acknowledgement no longer counts. It stays listed.
 * @throws CodedError `acknowledgement-refused`
 */
export function withdraw(list: Acknowledgement[], id: number, withdrawn: Signature): Acknowledgement[] {
  const found = findAcknowledgement(list, id);
  if (found.withdrawn) refuse(`acknowledgement ${id} was withdrawn at ${found.withdrawn.at}`);
  return list.map((each) => (each === found ? { ...each, digests: [], withdrawn } : each));
}

/**
 * Returns an acknowledgement; without an id, the newest one.
 * @throws CodedError `acknowledgement-refused`
 */
export function findAcknowledgement(list: Acknowledgement[], id = list.at(-1)?.id): Acknowledgement {
  return list.find((each) => each.id === id) ?? refuse(`there is no acknowledgement ${id}`);
}

function refuse(why: string): never {
  throw ledgerErrors.error('acknowledgement-refused', why);
}
