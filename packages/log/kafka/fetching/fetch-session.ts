import { partitionName, type TopicPartition } from '../../group/store.ts';
import type { FetchRequest, WantedPartition } from '../broker-connection.ts';

/** The epoch of a request that names all partitions. It ends the session with its id, if there is one, and asks for a new one. */
const FIRST_EPOCH = 0;
const LAST_EPOCH = 2 ** 31 - 1;
/** The id by which a broker says that it keeps no session. */
const NO_SESSION = 0;

/**
 * An incremental fetch session (KIP-227). The broker remembers the partitions of the first request, and later requests and
 * responses name only those that have changed. A broker may refuse a session, or end one at any time.
 */
export class FetchSession {
  readonly #wanted = new Map<string, WantedPartition>();
  /** The partitions that were added, moved or dropped since the last request. */
  readonly #changed = new Map<string, TopicPartition>();
  #id = NO_SESSION;
  #epoch = FIRST_EPOCH;

  /** Adds a partition, or sets another offset for it. */
  want(wanted: WantedPartition): void {
    const name = partitionName(wanted);
    this.#wanted.set(name, wanted);
    this.#changed.set(name, wanted);
  }

  drop({ topic, partition }: TopicPartition): void {
    const name = partitionName({ topic, partition });
    this.#wanted.delete(name);
    this.#changed.set(name, { topic, partition });
  }

  /** Returns what the next request must say. Call `proceed` or `restart` before the request after that. */
  nextRequest(): Required<Pick<FetchRequest, 'wanted' | 'session'>> {
    const wanted: WantedPartition[] = [];
    const forgotten: TopicPartition[] = [];
    if (this.#epoch === FIRST_EPOCH) wanted.push(...this.#wanted.values());
    else
      for (const [name, changed] of this.#changed) {
        const kept = this.#wanted.get(name);
        if (kept) wanted.push(kept);
        else forgotten.push(changed);
      }
    this.#changed.clear();
    return { wanted, session: { id: this.#id, epoch: this.#epoch, forgotten } };
  }

  /** Notes the id of the session that a successful response has named. */
  proceed(id: number): void {
    this.#id = id;
    this.#epoch = id === NO_SESSION || this.#epoch === LAST_EPOCH ? FIRST_EPOCH : this.#epoch + 1;
  }

  /** Makes the next request name all partitions, since the broker has lost the session, or may have missed a request. */
  restart(): void {
    this.#epoch = FIRST_EPOCH;
  }
}
