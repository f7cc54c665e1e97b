import { createHash } from 'node:crypto';
import { NAMED, type Breach, type Breaches } from '../breaches.ts';
import type { InvariantResult } from '../check-result.ts';
import type { Acknowledgement, OpenBreach } from './list.ts';

/**
 * The length of a breach's digest in base64url (72 bits). It is short so that `MAX_ACKNOWLEDGED` digests fit into a
 * ConfigMap.
 */
const DIGEST_LENGTH = 12;

/** Separates the breaches of one check into those that are acknowledged, and the others. */
export class BreachSieve {
  /** For each digest, how many acknowledged breaches are not matched yet. Any further breach with it counts as new. */
  readonly #left = new Map<string, number>();
  readonly #onOpen: ((breach: OpenBreach) => void) | undefined;

  constructor(acknowledgements: readonly Acknowledgement[] = [], onOpen?: (breach: OpenBreach) => void) {
    for (const digest of acknowledgements.flatMap(({ digests }) => digests))
      this.#left.set(digest, (this.#left.get(digest) ?? 0) + 1);
    this.#onOpen = onOpen;
  }

  sift(invariant: string, breaches: Breaches): InvariantResult['breaches'] {
    const first: InvariantResult['breaches']['first'] = [];
    let acknowledged = 0;
    for (const breach of breaches.listed()) {
      const { subject, detail } = breach;
      const digest = digestOf(invariant, breach);
      const left = this.#left.get(digest) ?? 0;
      if (left > 0) {
        this.#left.set(digest, left - 1);
        acknowledged += 1;
        continue;
      }
      if (first.length < NAMED) first.push({ subject, detail });
      this.#onOpen?.({ invariant, subject, detail, digest });
    }
    return { count: breaches.count - acknowledged, first, ...(acknowledged > 0 && { acknowledged }) };
  }
}

function digestOf(invariant: string, { subject, detail, identity = detail }: Breach): string {
  const hash = createHash('sha256').update(JSON.stringify([invariant, subject, identity]));
  return hash.digest('base64url').slice(0, DIGEST_LENGTH);
}
