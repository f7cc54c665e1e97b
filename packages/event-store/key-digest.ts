import { hash } from 'node:crypto';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { StoredResponse, StreamWrite } from './port.ts';

/**
 * The scope of responses that a recovery rebuilt from the log, which are stored under a digest of the idempotency key.
 * No request has this scope.
 */
export const RECOVERED_SCOPE = '';

/**
 * The lengths, in base64url characters, of the two parts of an event's `keydigest`: the digest of the idempotency key,
 * and that of the request. The SQL function `recovered_key` computes the first part too.
 */
const KEY_LENGTH = 12;
const REQUEST_LENGTH = 6;
/**
 * The status stored for a response that was recovered from the log. It is a placeholder: on a retry, the route rebuilds
 * the original response if it can.
 */
const RECOVERED_STATUS = 409;

/** The body of a recovered response: the place of the first event that its request wrote. */
export interface RecoveredWrite {
  stream: string;
  version: number;
}

type Key = Pick<StoredResponse, 'scope' | 'key'>;

/**
 * Computes the digests of idempotency keys under the secret of one store. The secret never leaves the database and its
 * service, so a reader of the log cannot test a guess at a key or a body.
 */
export class KeyDigests {
  readonly #secret: string;

  constructor(secret: string) {
    this.#secret = secret;
  }

  /** Returns the key under which the response to this request is stored once it is recovered. */
  recoveredKey(key: Key): string {
    return this.#hash(key).slice(0, KEY_LENGTH);
  }

  /** Returns the writes with `keydigest` on their first event. */
  mark(writes: StreamWrite[], response: StoredResponse): StreamWrite[] {
    const at = writes.findIndex(({ events }) => events.length > 0);
    const write = writes[at];
    const first = write?.events[0];
    if (!write || !first) return writes;
    const salt = this.#hash(response);
    const keydigest =
      salt.slice(0, KEY_LENGTH) + digestRequest(salt, response.clearFingerprint ?? response.fingerprint);
    return writes.with(at, { ...write, events: write.events.with(0, { ...first, keydigest }) });
  }

  /**
   * Gives a recovered response, which is stored under a digest, the caller's scope and key, and the salt that is needed
   * to check its fingerprint.
   */
  identify(recovered: StoredResponse, key: Key): StoredResponse {
    return { ...recovered, ...key, salt: this.#hash(key) };
  }

  /**
   * Hashes an idempotency key with the secret. Only a prefix is published, which rules out length-extension attacks.
   */
  #hash({ scope, key }: Key): string {
    return hash('sha256', `${this.#secret}\n${scope}\n${key}`, 'base64url');
  }
}

function digestRequest(salt: string, fingerprint: string): string {
  return hash('sha256', `${salt}\n${fingerprint}`, 'base64url').slice(0, REQUEST_LENGTH);
}

/** Whether a stored response, recovered or not, is that of the request with this fingerprint. */
export function answersRequest(response: StoredResponse, fingerprint: string): boolean {
  return (
    response.fingerprint === (response.salt === undefined ? fingerprint : digestRequest(response.salt, fingerprint))
  );
}

/**
 * Returns the response to store with an event that is recovered from the log, so that a retry of the event's request
 * has no second effect. It is undefined unless the event is the first of a request with an idempotency key.
 */
export function recoveredResponse({ keydigest, subject, streamversion, time }: Envelope): StoredResponse | undefined {
  if (keydigest?.length !== KEY_LENGTH + REQUEST_LENGTH || streamversion === undefined) return undefined;
  return {
    scope: RECOVERED_SCOPE,
    key: keydigest.slice(0, KEY_LENGTH),
    fingerprint: keydigest.slice(KEY_LENGTH),
    status: RECOVERED_STATUS,
    headers: {},
    body: { stream: subject, version: streamversion } satisfies RecoveredWrite,
    at: Date.parse(time),
  };
}
