import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import { MAX_WAIT_SECONDS } from '@tradewind/core/http/prefer-wait.ts';
import { AFTER_HEADER } from '@tradewind/core/http/write-token.ts';
import type { Method } from '@tradewind/core/routes/own-route-types.ts';
import { call, readWhole, write } from './call.ts';
import { OwnWrites } from './own-writes.ts';
import type { GetOf, OwnAnswer, OwnOf, OwnPathOf, PathOf, PostOf, Waiting } from './routes.ts';
import { isSame, Session, type Who } from './session.ts';
import { fillPath, type Fields } from './target.ts';
import { NO_TOKEN, type ClientOptions } from './transport.ts';
import { watch, type Read } from './watch.ts';

export interface CallOptions {
  /** Ends the call, which then throws the signal's reason. A watch just ends. */
  signal?: AbortSignal | undefined;
}

export interface WriteOptions extends CallOptions {
  /** The idempotency key: a repeated call with it has no second effect, and gets the first answer. Default: a new one. */
  key?: string | undefined;
}

/** The fields may be left out if none is required. */
type Arguments<Given, Options> = object extends Given
  ? [fields?: Given, options?: Options]
  : [fields: Given, options?: Options];

// For a wrong path the compiler tries all paths. These types distribute over them, so that its error names the path.
type GetArguments<Services, Path> = Path extends string
  ? Arguments<GetOf<Services, Path>['fields'], CallOptions>
  : never;
type PostArguments<Services, Path> = Path extends string
  ? Arguments<PostOf<Services, Path>['fields'], WriteOptions & PostOf<Services, Path>['options']>
  : never;
type OwnArguments<Services, Verb extends Method, Path> = Path extends string
  ? Arguments<OwnOf<Services, Verb, Path>['fields'] & Pick<OwnFields, 'headers'>, WriteOptions & Waiting>
  : never;

interface OwnFields {
  params?: Fields;
  query?: Fields;
  body?: unknown;
  /** Further headers, such as `If-Match`. */
  headers?: Record<string, string>;
}

/**
 * Calls the declared routes of services. The fields of a call fill the parameters of its path; the others are its query
 * or its body. Each method throws `RequestFailed` where the route answers with a problem.
 */
export interface Client<Services> {
  /** Reads a route. The answer shows what this client has written. */
  get<Path extends PathOf<Services, 'GET'>>(
    path: Path,
    ...rest: GetArguments<Services, Path>
  ): Promise<GetOf<Services, Path>['answer']>;
  /** Gives the answer of a route at once, and again whenever it has changed. States may be skipped. */
  watch<Path extends PathOf<Services, 'GET'>>(
    path: Path,
    ...rest: GetArguments<Services, Path>
  ): AsyncGenerator<GetOf<Services, Path>['answer'], void>;
  /** Works the same for a `GET` of `route(…)`, and gives the body of each answer. */
  watch<Path extends OwnPathOf<Services, 'GET'>>(
    method: 'GET',
    path: Path,
    ...rest: OwnArguments<Services, 'GET', Path>
  ): AsyncGenerator<Extract<OwnOf<Services, 'GET', Path>['answer'], { status: 200 }>['body'], void>;
  /** Sends a write, with one effect however often it has to be tried. */
  post<Path extends PathOf<Services, 'POST'>>(
    path: Path,
    ...rest: PostArguments<Services, Path>
  ): Promise<PostOf<Services, Path>['answer']>;
  /** Calls a route that `route(…)` declares. A write has one effect, and a read shows what this client has written. */
  request<Verb extends Method, Path extends OwnPathOf<Services, Verb>>(
    method: Verb,
    path: Path,
    ...rest: OwnArguments<Services, Verb, Path>
  ): Promise<OwnOf<Services, Verb, Path>['answer']>;
}

/**
 * Creates a client, for a browser or Node.js. `Services` is a union of the types of services, such as
 * `typeof rooms | typeof bookings`; import them with `import type`.
 */
export function createClient<Services>(options: ClientOptions): Client<Services>;
export function createClient(options: ClientOptions): object {
  if (typeof options?.url !== 'string') throw new TypeError('createClient needs the option url');
  const writes = new OwnWrites();
  const connection = { options, session: new Session(options) };

  const prepare = (route: string, fields: Fields, signal: CallOptions['signal'], inQuery?: Fields): Read => {
    const { path, rest: left } = fillPath(route, fields);
    const rest = inQuery ?? left;
    let awaited: ReturnType<OwnWrites['awaitedBy']> | undefined;
    const query = ({ tenant }: Who) => {
      awaited = writes.awaitedBy(route, tenant, Date.now());
      return { ...rest, after: [...awaited.tokens, rest['after'] ?? []].flat().join() || undefined };
    };
    return { request: { method: 'GET', path, query, headers: {}, signal }, markShown: () => awaited?.markShown() };
  };

  const watchDeclared = (route: string, fields: Fields = {}, { signal }: CallOptions = {}) =>
    watch(connection, () => prepare(route, fields, signal), signal);

  const watchOwn = (
    route: string,
    { params = {}, query = {}, headers = {} }: OwnFields = {},
    { signal }: CallOptions = {},
  ) => {
    const prepareOwn = (): Read => {
      const read = prepare(route, params, signal, query);
      return { ...read, request: { ...read.request, headers } };
    };
    return watch(connection, prepareOwn, signal);
  };

  return {
    async get(route: string, fields: Fields = {}, { signal }: CallOptions = {}) {
      const { request, markShown } = prepare(route, fields, signal);
      const answer = await call(connection, request);
      markShown();
      return answer;
    },
    watch: (...given: Parameters<typeof watchDeclared> | ['GET', ...Parameters<typeof watchOwn>]) =>
      given[0] === 'GET'
        ? watchOwn(...(given.slice(1) as Parameters<typeof watchOwn>))
        : watchDeclared(...(given as Parameters<typeof watchDeclared>)),
    async post(
      route: string,
      fields: Fields = {},
      { key = newKey(), signal, waitSeconds }: WriteOptions & Waiting = {},
    ) {
      const { path, rest } = fillPath(route, fields);
      const headers = { 'content-type': 'application/json', 'idempotency-key': key };
      const { query, tenant } = inOneSession(key);
      const request = { method: 'POST' as const, path, query, headers, body: JSON.stringify(rest), signal };
      const written = await write(connection, request, waitSeconds);
      writes.add(written.after, tenant(), Date.now());
      return written;
    },
    async request(
      method: Method,
      route: string,
      fields: OwnFields = {},
      { key = newKey(), signal, waitSeconds = 0 }: WriteOptions & Waiting = {},
    ) {
      const { params = {}, query: inQuery = {}, body, headers: own } = fields;
      const { request: read, markShown } = prepare(route, params, signal, inQuery);
      const { query, tenant } = inOneSession(key, inQuery);
      const headers = {
        ...own,
        'idempotency-key': key,
        ...(body !== undefined && { 'content-type': 'application/json' }),
      };
      const request =
        method === 'GET'
          ? { ...read, headers: { ...own } }
          : { ...read, method, query, headers, body: JSON.stringify(body) };
      const answer = (await call(
        connection,
        request,
        Math.min(Math.ceil(waitSeconds), MAX_WAIT_SECONDS),
        readWhole,
      )) as OwnAnswer;
      const after = answer.headers.get(AFTER_HEADER);
      if (after) writes.add(after, tenant(), Date.now());
      markShown();
      return answer;
    },
  };
}

/** A key counts for one user of one tenant, so under the token of another a repeated write would be a new one. */
function inOneSession(key: string, fields: Fields = {}) {
  let writer: Who | undefined;
  return {
    query: (who: Who) => (isSame((writer ??= who), who) ? fields : refuseOtherSession(who, key)),
    tenant: () => writer?.tenant,
  };
}

/** Refuses to repeat a write. A token that is missing may come back, so that failure may pass. */
function refuseOtherSession({ user }: Who, key: string): never {
  const problem =
    user === ''
      ? { status: 503, code: NO_TOKEN, title: 'The token has gone before the write was answered.' }
      : {
          status: 409,
          code: 'session-changed',
          title: 'The user or tenant has changed before the write was answered. It may have happened.',
        };
  throw new RequestFailed({ type: 'about:blank', ...problem }, { key });
}

/** Browsers have `randomUUID` only on HTTPS and localhost. */
function newKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}
