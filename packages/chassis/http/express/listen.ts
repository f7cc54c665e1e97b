import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { errorCatalogue, type CodedError } from '@tradewind/messages/errors.ts';
import type { Express } from 'express';
import type { Clock } from '../../clock.ts';
import type { Stoppable } from '../../service.ts';
import { createEndOfTurn } from '../../system/end-of-turn.ts';
import { DEFAULT_BODY_LIMIT, type BodyRules } from '../body-rules.ts';
import { isTooLarge } from '../node/body.ts';
import { refuseTunnel, respondToClientError } from '../node/client-error.ts';
import { exchange } from '../node/exchange.ts';
import { acceptHead, chain, type Middleware } from '../node/middleware.ts';
import { toOriginForm } from '../node/target.ts';
import { UnfinishedBodies } from '../node/unfinished-bodies.ts';
import { acceptHandshakes, isHandshake } from '../node/upgrade.ts';
import type { Handler } from '../raw.ts';

// An import would read all exports of the module, and one of those loads Node's `fetch`.
const { createServer } = process.getBuiltinModule('node:http');

export interface ListenOptions {
  /** The port to listen on; 0 picks a free one. */
  port: number;
  /** The variable that chooses the port. An error names it. */
  setting?: string;
  /**
   * The address to listen on. Default 127.0.0.1. `::` is every address of IPv6 and IPv4, or of IPv4 alone if the kernel
   * has no IPv6.
   */
  host?: string;
  clock: Clock;
  /** Largest body in bytes. Default 100 KB. */
  bodyLimit?: number;
  /** Gives each request a limit of its own, in the place of `bodyLimit`. */
  bodies?: BodyRules | undefined;
  /** How long a client may take to send the headers of a request, in ms. Default 10 s. */
  headersTimeoutMs?: number;
  /** How long an idle connection stays open, in ms. Default 65 s. */
  keepAliveTimeoutMs?: number;
  /** How long `stop` waits for requests in flight, in ms. Default 10 s. */
  graceMs?: number;
  /** Changes the target of each request, before pages, middleware and handler see it. */
  rewrite?: ((target: string) => string) | undefined;
  /** Adds pages to an Express app, in front of middleware and handler. Express is loaded only for them. */
  mounts?: ((app: Express) => void) | undefined;
  /** Middleware that runs before the handler, but not before mounted pages. */
  middleware?: Middleware[] | undefined;
  /** Gives the handler a LightSignal, which is far cheaper than Node's own but not accepted by `fetch`. Default false. */
  lightSignals?: boolean;
  /** Replaces the plain `listen` call, for cases such as a port that several processes share. */
  bind?: (server: Server) => Promise<void>;
}

export interface ListeningServer extends Stoppable {
  port: number;
  /** The server's origin, without a trailing slash. */
  url: string;
  /**
   * Closes each connection after its next response, so that clients move to another replica. New ones are still
   * accepted.
   */
  drain(): void;
}

export const listenErrors = errorCatalogue('listen', {
  'port-in-use': { title: 'Another program listens on this port', canRetry: false },
  'port-refused': { title: 'The process is not allowed to listen on this port or address', canRetry: false },
});

/** The idle timeout of connections. It exceeds the 60 s that many proxies use, so that the proxy closes first. */
export const KEEP_ALIVE_TIMEOUT_MS = 65_000;

/**
 * How many new connections the kernel holds. Node accepts one in each turn of its loop, so a crowd at a busy process overflows
 * the default of 511, and gets timeouts in the place of a 503.
 */
const BACKLOG = 4_096;
const ACCEPTS_AT_STOP_MS = 500;

const SERVER_OPTIONS = {
  // By default Node keeps the first `authorization` or `content-type` and drops others. Joined, they are refused as
  // invalid.
  joinDuplicateHeaders: true,
  shouldUpgradeCallback: isHandshake,
};

/**
 * Serves a handler over HTTP/1.1. The handler gets complete bodies; one over the limit is refused as `body-too-large`.
 * `stop` accepts no new connection, finishes the requests in flight and closes idle connections.
 * @throws CodedError `port-in-use` · `port-refused`
 */
export async function listen(handler: Handler, options: ListenOptions): Promise<ListeningServer> {
  const { host = '127.0.0.1', bodyLimit = DEFAULT_BODY_LIMIT, graceMs = 10_000 } = options;
  const { clock, mounts, middleware = [], lightSignals, bodies = { limitOf: () => bodyLimit } } = options;
  let [draining, stopping] = [false, false];
  const settings = {
    handler,
    bodies,
    unfinished: new UnfinishedBodies(bodies.unfinishedBytes),
    lightSignals,
    endOfTurn: createEndOfTurn(),
    closing: () => draining || stopping,
  };
  const pages = mounts ? [(await import('./pages.ts')).createPages(mounts)] : [];
  const answer = chain(
    [acceptHead, ...pages, ...middleware],
    (request, response) => void exchange(request, response, settings),
  );
  // A response that began before `stop` did not announce the close, so its connection is closed once it is idle.
  const closeIfStopping = (): void => {
    if (stopping) setImmediate(() => server.closeIdleConnections());
  };
  const server = createServer({ ...SERVER_OPTIONS, ...timeoutsOf(options) }, (request, response) => {
    if (draining) response.setHeader('connection', 'close');
    response.on('close', closeIfStopping);
    if (options.rewrite) request.url = options.rewrite(request.url ?? '/');
    answer(request, response);
  });
  // The number of headers is not limited, since Node would drop the excess silently. Their total size is.
  server.maxHeadersCount = 0;
  server.on('checkContinue', (request: IncomingMessage, response: ServerResponse) => {
    const { method = 'GET', url = '/', headers } = request;
    const path = toOriginForm(options.rewrite?.(url) ?? url, headers.host);
    if (!isTooLarge(request, bodies.limitOf({ method, path }))) response.writeContinue();
    server.emit('request', request, response);
  });
  server.on('clientError', respondToClientError);
  server.on('connect', refuseTunnel);
  const upgraded = acceptHandshakes(server);
  await (options.bind?.(server) ?? bindServer(server, options, host));
  const { port, address } = server.address() as AddressInfo;
  let awaitFirstRequests: (() => Promise<void>) | undefined;
  return {
    port,
    url: toUrl(toBindHost(host) ?? address, port),
    drain() {
      draining = true;
      awaitFirstRequests ??= watchNewConnections(server, clock);
    },
    async stop() {
      if (awaitFirstRequests) await awaitFirstRequests();
      stopping = true;
      return closeServer(server, upgraded, clock, graceMs);
    },
  };
}

function timeoutsOf({ headersTimeoutMs = 10_000, keepAliveTimeoutMs = KEEP_ALIVE_TIMEOUT_MS, bodies }: ListenOptions) {
  return {
    requestTimeout: bodies?.withinMs ?? 30_000,
    headersTimeout: headersTimeoutMs,
    connectionsCheckingInterval: headersTimeoutMs / 2,
    keepAliveTimeout: keepAliveTimeoutMs,
  };
}

function toUrl(host: string, port: number): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

function bindServer(server: Server, { port, setting }: ListenOptions, host: string): Promise<void> {
  const address = `${host}:${port}${setting ? `, which ${setting} names` : ''}`;
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => reject(toListenError(cause, address)));
    server.listen(port, toBindHost(host), BACKLOG, resolve);
  });
}

/** Returns the host to give `server.listen`. Without one, Node binds `::`, and `0.0.0.0` if the kernel has no IPv6. */
export function toBindHost(host: string): string | undefined {
  return host === '::' ? undefined : host;
}

export function toListenError(cause: NodeJS.ErrnoException, address: string): CodedError {
  const { code, message } = cause;
  return code === 'EADDRINUSE'
    ? listenErrors.error('port-in-use', `another program listens on ${address}`, { cause })
    : listenErrors.error('port-refused', `cannot listen on ${address} (${code ?? message})`, { cause });
}

/**
 * While a server drains, each request needs a new connection. A close would reset those that the kernel still holds, and those that
 * have sent nothing yet, which Node takes for idle.
 * @returns a function that waits until there are none, or for half a second
 */
function watchNewConnections(server: Server, clock: Clock): () => Promise<void> {
  const open = new Set<Socket>();
  let quietTurns = 0;
  server.on('connection', (socket: Socket) => {
    quietTurns = 0;
    open.add(socket.once('close', () => open.delete(socket)));
  });
  // The first turn may be the rest of this one, in which Node does not look for connections.
  const isExpecting = () => quietTurns < 2 || open.values().some(({ bytesRead }) => bytesRead === 0);
  return async () => {
    const end = clock.elapsed() + ACCEPTS_AT_STOP_MS;
    for (quietTurns = 0; isExpecting() && clock.elapsed() < end; quietTurns += 1)
      await new Promise((resolve) => setImmediate(resolve));
  };
}

/** Closes idle connections at once, the others after their response, and what is left after `graceMs`. */
function closeServer(server: Server, upgraded: ReadonlySet<Socket>, clock: Clock, graceMs: number): Promise<void> {
  return new Promise((resolve) => {
    const cut = clock.after(graceMs, () => {
      server.closeAllConnections();
      for (const socket of upgraded) socket.destroy();
    });
    server.close(() => {
      cut();
      resolve();
    });
    server.closeIdleConnections();
  });
}
