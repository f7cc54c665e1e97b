import { KeyDigests, RECOVERED_SCOPE } from '../key-digest.ts';
import { storeErrors, type EventStore, type StoredResponse } from '../port.ts';
import type { Database } from './database.ts';

const SECRET = { name: 'key-digest-secret', text: 'select secret from key_digest_secret' };
const ANSWER = {
  name: 'answer',
  text: `
    select scope, key, fingerprint, status, headers, body, at::float8 as at from answers
    where (scope = $1 and key = $2) or (scope = $3 and key = $4) order by scope desc limit 1`,
};

/** Finds stored responses, and adds to events the key digest by which a lost response can be recovered from the log. */
export class PostgresResponses {
  readonly #database: Database;
  #digests: KeyDigests | undefined;
  /** Set while the secret is being read. All appends wait for it then, so that they keep their order. */
  #loading: Promise<KeyDigests> | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Wraps `append`: if an append stores a response, its first event gets the digest of the idempotency key. */
  marking(append: EventStore['append']): EventStore['append'] {
    return (writes, effects) => {
      const response = effects?.response;
      if (!response && !this.#loading) return append(writes, effects);
      const marked = (digests: KeyDigests) => append(response ? digests.mark(writes, response) : writes, effects);
      return this.#digests && !this.#loading ? marked(this.#digests) : this.#loadDigests().then(marked);
    };
  }

  async find(scope: string, key: string): Promise<StoredResponse | undefined> {
    const digests = this.#digests ?? (await this.#loadDigests());
    const recoveredKey = digests.recoveredKey({ scope, key });
    const [found] = await this.#database.query<StoredResponse>(ANSWER, [scope, key, RECOVERED_SCOPE, recoveredKey]);
    return found && found.scope !== scope ? digests.identify(found, { scope, key }) : found;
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
