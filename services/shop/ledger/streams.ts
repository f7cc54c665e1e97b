import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { StoreName } from './ledger-sources.ts';
import type { Handlers } from './invariant.ts';
import { hashOf } from '@tradewind/ledger/hash.ts';

/** One stream, folded from its store, and how much of it was found in the log so far. */
export interface StreamState {
  store: StoreName;
  name: string;
  /** Version of its last event. */
  version: number;
  /** First version after a gap; 0 if there is none. */
  gap: number;
  /** First version of an unknown type; 0 if there is none. */
  unknown: number;
  /** Hash of all its events. */
  hash: number;
  /** Versions that wait in the outbox. */
  waiting?: Set<number>;
  /** The log has all versions up to here, with this hash. */
  logged: number;
  loggedHash: number;
  /** Versions after `logged` that were found in the log. */
  ahead?: Set<number>;
}

/** Folds the streams of all stores. */
export class Streams {
  readonly #byName = new Map<string, StreamState>();

  readonly on: Handlers = {
    event: ({ store, envelope, event }) => {
      const stream = this.#stream(store, envelope.subject);
      const version = envelope.streamversion ?? 0;
      if (version !== stream.version + 1) stream.gap ||= version;
      if (!event) stream.unknown ||= version;
      stream.version = Math.max(stream.version, version);
      stream.hash = hashNext(stream.hash, envelope);
    },
    unpublished: ({ store, stream, version }) => {
      (this.#stream(store, stream).waiting ??= new Set()).add(version);
    },
  };

  get size(): number {
    return this.#byName.size;
  }

  all(): Iterable<StreamState> {
    return this.#byName.values();
  }

  get(name: string): StreamState | undefined {
    return this.#byName.get(name);
  }

  #stream(store: StoreName, name: string): StreamState {
    let stream = this.#byName.get(name);
    if (!stream) {
      stream = { store, name, version: 0, gap: 0, unknown: 0, hash: 0, logged: 0, loggedHash: 0 };
      this.#byName.set(name, stream);
    }
    return stream;
  }
}

/** Hash of a stream with one more event. */
export function hashNext(hash: number, { id, type, data }: Envelope): number {
  return hashOf(data, Math.imul(hashOf(id, hash) ^ hashOf(type), 0x01000193));
}
