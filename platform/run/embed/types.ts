import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { OrmConnection } from '@tradewind/core/tables/orm-statements.ts';
import type { Query, QueryOptions } from '@tradewind/core/tables/query/definition.ts';
import type {
  ListOptions,
  Page,
  PageOptions,
  Queries,
  ReadOptions,
  View,
  ViewTotals,
} from '@tradewind/core/views/declared-view.ts';
import type { CommandType, DataOf, Named } from '@tradewind/messages/contract.ts';

export interface EmbedOptions<Adapters extends unknown[] = unknown[]> {
  /** The database of the system. Default: `DATABASE_URL` of `env`. */
  databaseUrl?: string | undefined;
  /** The variables of `tradewind serve` and of the services. Default: `process.env`. */
  env?: Record<string, string | undefined>;
  /** A pino logger. Default: one that writes lines of JSON to standard error, from `LOG_LEVEL` or `warn` up. */
  logger?: Logger;
  /** Objects of the application, each as the adapter of a port: `[[bank, myBank]]`. They are neither opened nor closed. */
  ports?: readonly [...{ [At in keyof Adapters]: readonly [Port<Adapters[At]>, NoInfer<Adapters[At]>] }];
  /**
   * What to do if a call with this option has started the system in this process already. `replace` takes its place, as a
   * reload in development needs. `reuse` returns it. Default: another instance starts.
   */
  again?: 'replace' | 'reuse' | undefined;
  /**
   * Is called once if a call of a worker still runs 3 minutes after its deadline. It must end the process, since nothing else frees
   * that call's key and place. Default: the process gets SIGTERM, and ends with exit code 1.
   */
  replaceProcess?: ((reason: string) => void) | undefined;
}

/** A system that runs in this process. */
export interface Embedded {
  /** Returns the handle that acts for a caller. Its calls pass the declared routes, as that caller's requests do. */
  as(caller: AppCaller): Handle;
  /** Creates the request handler of the system's HTTP API, for Express, Fastify and node:http. */
  handler<Request extends AppRequest = IncomingMessage>(
    options: HandlerOptions<Request>,
  ): (request: Request, response: AppResponse) => Promise<void>;
  /** Creates the same handler for Web `Request` and `Response`, as Next.js and Hono have them. */
  fetchHandler(options: FetchHandlerOptions): (request: Request) => Promise<Response>;
  /** Returns the reasons why the system cannot take requests, for the application's own probe; empty if it can. */
  unreadyReasons(): Promise<string[]>;
  /** Returns the system's metrics in Prometheus' text format. */
  metrics(): Promise<string>;
  /** Finishes the calls and the work in progress, and closes all connections. Later calls are refused. */
  stop(): Promise<void>;
}

/** Whom the application's login has found. Nobody is an anonymous caller. */
export type AppCaller = (({ customer: string } | { operator: string }) & AppMembership) | undefined | null;

interface AppMembership {
  tenant?: string | undefined;
  /** Roles of the system's own. A customer who is given a list has the role `customer` only if it is in that list. */
  roles?: readonly string[] | undefined;
}

/** A request of node:http or Express, or one of Fastify. */
export type AppRequest = IncomingMessage | { raw: IncomingMessage };
export type AppResponse = ServerResponse | { raw: ServerResponse; hijack(): unknown; getHeaders(): object };

export interface HandlerOptions<Request> {
  /** Tells who sent a request. If it finds nobody, only a token of the command line counts. */
  caller(request: Request): AppCaller | Promise<AppCaller>;
  /** The path under which the handler is mounted, such as `/hotel`. Express tells it by itself. */
  prefix?: string;
}

export interface FetchHandlerOptions extends HandlerOptions<Request> {
  /** Tells the IP address of a request's client. Without it, all callers who are not logged in share one rate limit. */
  address?(request: Request): string | null | undefined;
}

/** An open transaction on the system's database, such as a client of `pg` after `begin`. */
export interface Transaction {
  query(text: string, values: string[]): PromiseLike<{ rows: unknown[] } | unknown[]>;
}

export interface WriteOptions {
  /** The idempotency key: a repeated call with it has no second effect, and gets the first answer. Default: a new one. */
  key?: string | undefined;
}

export interface Written {
  id: string;
  /** Pass it to `get` or `list` to read this write. */
  after: string;
}

/** A start that waits for the commit of its transaction. */
export interface DeferredStart {
  id: string;
  /**
   * Waits until the saga has started. Call it after the commit, or not at all.
   * @throws CodedError `start-pending` after `withinMs` (default 10 s), as it does after a rollback
   */
  started(withinMs?: number): Promise<Written>;
}

export interface Progress<Input> {
  id: string;
  status: 'running' | 'completing' | 'compensating' | 'compensation-failed' | 'ended';
  outcome?: 'confirmed' | 'cancelled';
  reason?: string;
  detail?: string;
  steps: string[];
  input: Input;
}

/**
 * Acts for one caller. Each method needs a declared route of its saga, command or view, and throws CodedError
 * `route-missing` without one. It throws `RequestFailed` where that route answers with a problem.
 */
export interface Handle {
  /** Starts a saga after the commit of the transaction, and not at all if that is rolled back. */
  start<Input>(
    saga: Saga<Input>,
    input: NoInfer<Input>,
    options: WriteOptions & { transaction: Transaction | OrmConnection },
  ): Promise<DeferredStart>;
  start<Input>(saga: Saga<Input>, input: NoInfer<Input>, options?: WriteOptions): Promise<Written>;
  cancel(saga: Saga, id: string, options?: WriteOptions): Promise<Written>;
  /** Tells how far a saga is; undefined if the caller has none with this id. */
  progress<Input>(saga: Saga<Input>, id: string): Promise<Progress<Input> | undefined>;
  /** Hands a command to its aggregate, and returns the events that followed. */
  send<Command extends CommandType>(
    command: Command,
    data: DataOf<Command>,
    options?: WriteOptions,
  ): Promise<Written & { events: Named[] }>;
  /** Reads a row of a view; undefined if the caller has none with this key. `where` fills further parameters of the path. */
  get<Row, By extends string, Q extends Queries = Queries>(
    view: View<Row, By, Q>,
    key: string | number,
    options?: Omit<ReadOptions<NoInfer<By>>, 'deadline'>,
  ): Promise<Row | undefined>;
  list<Row, By extends string, Q extends Queries = Queries>(
    view: View<Row, By, Q>,
    options?: NoInfer<Omit<ListOptions<By, Row, Q>, 'deadline'>>,
  ): Promise<Page<Row>>;
  /** Runs a query over your own tables. A single one gives undefined if it finds no row. */
  query<Input, Row, Single extends boolean>(
    query: Query<Input, Row, Single>,
    input: NoInfer<Input & QueryOptions<Single>>,
  ): Promise<Single extends true ? Row | undefined : Page<Row>>;
  totals<Item, By extends string>(
    totals: ViewTotals<Item, By>,
    options?: Omit<PageOptions<NoInfer<By>>, 'deadline'>,
  ): Promise<Page<Item>>;
}
