import type { IncomingMessage, ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';
import { betterAuth, type BetterAuthOptions } from 'better-auth';
import { getMigrations } from 'better-auth/db/migration';
import { toNodeHandler } from 'better-auth/node';
import pg from 'pg';
import { port, Problem, settings, z } from 'tradewind';

/** Better Auth gives its cookie the prefix if `PUBLIC_URL` has HTTPS. */
export const SESSION_COOKIES = ['better-auth.session_token', '__Secure-better-auth.session_token'] as const;

type Cookies = Partial<Record<(typeof SESSION_COOKIES)[number], string>>;

interface Auth {
  /** Answers a request beneath `/auth`, such as a sign-up, a login or a logout. */
  handle(request: IncomingMessage, response: ServerResponse): Promise<void>;
  /** Returns the id of the user who has this session. */
  userOf(cookies: Cookies): Promise<string | undefined>;
  /** Returns a user's name and mail address, unless the user is unknown or erased. */
  findUser(id: string): Promise<object | undefined>;
  /** Deletes a user with their passwords and sessions. */
  deleteUser(id: string): Promise<void>;
  close?(): Promise<void>;
}

const authSettings = settings({
  AUTH_SECRET: z.string().min(32),
  PUBLIC_URL: z.url().default('http://127.0.0.1:8080'),
});

const optionsOf = (database: pg.Pool) =>
  ({
    database,
    basePath: '/auth',
    emailAndPassword: { enabled: true },
    // In the database, the attempts of a client count for all processes together.
    rateLimit: { enabled: true, storage: 'database' },
    telemetry: { enabled: false },
  }) satisfies BetterAuthOptions;

// A broken connection fails its statement, so the pool's own event needs no handling.
const openPool = (url: string) => new pg.Pool({ connectionString: url, max: 4 }).on('error', () => undefined);

function refuseForNow(): never {
  throw new Problem('service-unavailable', 'The users cannot be read at the moment.');
}

/** Creates Better Auth's tables. The lock lets processes that start together take turns. */
async function migrate(url: string): Promise<void> {
  const pool = openPool(url);
  const lock = await pool.connect();
  try {
    await lock.query(`begin; select pg_advisory_xact_lock(hashtext('better-auth'))`);
    await (await getMigrations(optionsOf(pool))).runMigrations();
  } finally {
    lock.release(true);
    await pool.end();
  }
}

export const auth = port<Auth>('auth', {
  uses: [authSettings],
  database: 'own',
  people: {
    export: (adapter, { id }) => adapter.findUser(id),
    erase: (adapter, { id }) => adapter.deleteUser(id),
  },
  migrate,
  async open({ url, use, runtime }): Promise<Auth> {
    await migrate(url);
    const pool = openPool(url);
    const { AUTH_SECRET: secret, PUBLIC_URL: baseURL } = use(authSettings);
    const library = betterAuth({
      ...optionsOf(pool),
      secret,
      baseURL,
      logger: { log: (level, message, err: unknown) => runtime.logger[level]({ err }, message) },
    });
    const { internalAdapter: users } = await library.$context;
    return {
      handle: toNodeHandler(library),
      async userOf(cookies) {
        const pairs = Object.entries(cookies).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
        const asked = { headers: { cookie: pairs.join('; ') }, query: { disableRefresh: true } };
        const session = await library.api.getSession(asked).catch(refuseForNow);
        return session?.user.id;
      },
      findUser: async (id) => (await users.findUserById(id).catch(refuseForNow)) ?? undefined,
      deleteUser: (id) => users.deleteUser(id),
      close: () => pool.end(),
    };
  },
  // This stand-in takes any password, and uses the mail address as the user's id.
  simulate({ durable, runtime }): Auth {
    const { sessions, users } = durable(() => ({ sessions: new Map<string, string>(), users: new Set<string>() }));
    const [name] = SESSION_COOKIES;
    return {
      async handle(request, response) {
        if (request.url === '/sign-out') sessions.delete(request.headers.cookie ?? '');
        else {
          const cookie = `${name}=${runtime.random.id()}`;
          const { email } = z.object({ email: z.string() }).parse(await json(request));
          users.add(email);
          sessions.set(cookie, email);
          response.setHeader('set-cookie', cookie);
        }
        response.end();
      },
      async userOf(cookies) {
        const user = sessions.get(`${name}=${cookies[name]}`);
        return user !== undefined && users.has(user) ? user : undefined;
      },
      findUser: async (id) => (users.has(id) ? { email: id } : undefined),
      deleteUser: async (id) => void users.delete(id),
    };
  },
});
