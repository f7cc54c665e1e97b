import type { Clock } from '@tradewind/chassis/clock.ts';
import { KeyDigests, RECOVERED_SCOPE } from '../key-digest.ts';
import { storeErrors, type EventStore, type StoredResponse } from '../port.ts';
import { rowOf } from '../storable.ts';
import type { Database } from './database.ts';

const SECRET = { name: 'key-digest-secret', text: 'select secret from key_digest_secret' };
const ANSWER = {
  name: 'answer',
  text: `
    select scope, key, fingerprint, status, headers, body, at::float8 as at from answers
    where (scope = $1 and key = $2) or (scope = $3 and key = $4) order by scope desc limit 1`,
};

/** A 202 is kept in memory for about this long, for the gateway that repeats a request until its saga is decided. */
const RECENT_MS = 4_000;
const MAX_RECENT_LENGTH = 1_000;

/** Finds stored responses, and adds to events the key digest by which a lost response can be recovered from the log. */
export class PostgresResponses {
  readonly #database: Database;
  #digests: KeyDigests | undefined;
  /** Set while the secret is being read. All appends wait for it then, so that they keep their order. */
  #loading: Promise<KeyDigests> | undefined;
  readonly #clock: Pick<Clock, 'elapsed'>;
  /** The responses that were stored through this object since `since`, and in the period before, as JSON. */
  #recent = { since: -Infinity, newer: new Map<string, string>(), older: new Map<string, string>() };

  constructor(database: Database, clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
    this.#database = database;
  }

  /** Wraps `append`: if an append stores a response, its first event gets the digest of the idempotency key. */
  marking(append: EventStore['append']): EventStore['append'] {
    return (writes, effects) => {
      const response = effects?.response;
      if (!response && !this.#loading) return append(writes, effects);
      const marked = async (digests: KeyDigests) => {
        // The server will say anew whether this key is used.
        if (response)
          for (const each of [this.#recent.newer, this.#recent.older])
            each.delete(nameOf(response.scope, response.key));
        const versions = await append(response ? digests.mark(writes, response) : writes, effects);
        if (response?.status === 202) this.#remember(response);
        return versions;
      };
      return this.#digests && !this.#loading ? marked(this.#digests) : this.#loadDigests().then(marked);
    };
  }

  async find(scope: string, key: string): Promise<StoredResponse | undefined> {
    const { newer, older } = this.#turnRecent();
    const recent = newer.get(nameOf(scope, key)) ?? older.get(nameOf(scope, key));
    if (recent) return JSON.parse(recent) as StoredResponse;
    const digests = this.#digests ?? (await this.#loadDigests());
    const recoveredKey = digests.recoveredKey({ scope, key });
    const [found] = await this.#database.query<StoredResponse>(ANSWER, [scope, key, RECOVERED_SCOPE, recoveredKey]);
    return found && found.scope !== scope ? digests.identify(found, { scope, key }) : found;
  }

  /** Forgets the responses in memory, since stored ones are about to be deleted. */
  forget(): void {
    this.#recent.since = -Infinity;
  }

  #remember(response: StoredResponse): void {
    const json = JSON.stringify(rowOf(response));
    if (json.length <= MAX_RECENT_LENGTH) this.#turnRecent().newer.set(nameOf(response.scope, response.key), json);
  }

  #turnRecent() {
    const [now, { since, newer }] = [this.#clock.elapsed(), this.#recent];
    if (now - since < RECENT_MS / 2) return this.#recent;
    const older = now - since < RECENT_MS ? newer : new Map<string, string>();
    return (this.#recent = { since: now, newer: new Map(), older });
  }

  #loadDigests(): Promise<KeyDigests> {
    if (!this.#loading) {
      const end = () => void (this.#loading = undefined);
      this.#loading = this.#readDigests();
      this.#loading.then(end, end);
    }
    return this.#loading;
  }

  async #readDigests(): Promise<KeyDigests> {
    const [row] = await this.#database.query<{ secret: string }>(SECRET, []);
    if (!row) throw storeErrors.error('store-unavailable', 'the table key_digest_secret is empty');
    return (this.#digests = new KeyDigests(row.secret));
  }
}

const nameOf = (scope: string, key: string): string => `${scope}\0${key}`;
