/** Whose token it is, as far as its claims tell. Two tokens of one session have equal fields. */
export interface Who {
  /** The claims that name the user; empty for a caller without a token. */
  user: string;
  /** The claims that may name a tenant; undefined if there is no token, or if it is no JWT. */
  tenant: string | undefined;
}

export interface Credentials extends Who {
  token: string | undefined;
}

type TokenSource = string | (() => string | undefined | Promise<string | undefined>) | undefined;

/** Only the server knows which claim names the tenant. These are the names that identity providers give it. */
const TENANT_CLAIM = /tenant|org|workspace|team|company|^tid$/i;

export function isSame(one: Who, other: Who): boolean {
  return one.user === other.user && one.tenant === other.tenant;
}

/** Asks for the token of a client, and tells its open streams whose token that is now. */
export class Session {
  readonly #options: { token?: TokenSource };
  readonly #listeners = new Set<(who: Who) => void>();

  constructor(options: { token?: TokenSource }) {
    this.#options = options;
  }

  /** Whether asking again may give another token. */
  get mayChange(): boolean {
    return typeof this.#options.token === 'function';
  }

  /** @throws what the function for the token throws */
  async read(): Promise<Credentials> {
    const { token: given } = this.#options;
    const token = (typeof given === 'function' ? await given() : given) || undefined;
    const credentials = { token, ...identify(token) };
    for (const listener of this.#listeners) listener(credentials);
    return credentials;
  }

  /** Calls `listener` after each read. The result unsubscribes. */
  listen(listener: (who: Who) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

function identify(token: string | undefined): Who {
  if (token === undefined) return { user: '', tenant: undefined };
  try {
    const payload = (token.split('.')[1] ?? '').replaceAll('-', '+').replaceAll('_', '/');
    const claims = JSON.parse(atob(payload)) as Record<string, unknown>;
    const names = Object.keys(claims).filter((name) => TENANT_CLAIM.test(name));
    return {
      user: JSON.stringify([claims['iss'], claims['sub']]),
      tenant: JSON.stringify(names.sort().map((name) => [name, claims[name]])),
    };
  } catch {
    // An opaque token changes with each renewal, so its text does not tell one user from another.
    return { user: 'unknown', tenant: undefined };
  }
}
