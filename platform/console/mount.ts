import type { Express, Response } from 'express';
import type { Bundle } from './bundle.ts';
import {
  replicaActions,
  type LedgerReport,
  type PlatformStatus,
  type ReplicaAction,
  type ReplicaView,
  type SystemView,
} from './status.ts';
import { mountTraceEndpoint } from './traces/mount.ts';
import type { TraceStore, TraceView } from './traces/store.ts';

/** What the page asks of the platform it is served by. */
export interface ConsoleSources {
  system: SystemView;
  status(): Promise<PlatformStatus>;
  ledger(): Promise<LedgerReport>;
  /** A token the page calls the public API with. */
  token(): Promise<string>;
  /** What callers know of the services, where these are processes of their own. */
  replicas?(): Promise<Omit<ReplicaView, 'at' | 'controllable'>>;
  /** Does something to a replica, where replicas are processes of this machine. @returns false for one that does not exist. */
  control?(name: string, action: ReplicaAction): boolean;
  /** Of orders. A store is filled here too: at `/v1/traces`, by OTLP. */
  traces?: TraceStore | { find(orderId: string): Promise<TraceView> };
}

const TYPES: Record<keyof Bundle, string> = {
  'index.html': 'text/html',
  'console.js': 'text/javascript',
  'console.css': 'text/css',
};
const HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
};

/**
 * Serves the console under /console, and leads there from /. It hands an operator's token to anyone who can open it: mount it where
 * only its users can connect, such as loopback. A request that names another host is refused, so that a
 * web site elsewhere cannot reach it through the browser by rebinding a name.
 */
export function mountConsole(app: Express, files: Bundle, sources: ConsoleSources): void {
  const file = (name: keyof Bundle) => (_request: unknown, response: Response) =>
    void response.set(HEADERS).type(TYPES[name]).send(files[name]);
  app.use(['/console', '/v1/traces'], (request, response, next) => {
    if (['localhost', '127.0.0.1', '[::1]'].includes(request.headers.host?.replace(/:\d+$/, '') ?? '')) next();
    else response.status(421).type('text/plain').send('The console answers on localhost only.\n');
  });
  app.get(/^\/$/, (_request: unknown, response: Response) => response.redirect('/console'));
  app.get('/console', file('index.html'));
  app.get('/console/console.js', file('console.js'));
  app.get('/console/console.css', file('console.css'));
  const { name, routes } = sources.system;
  app.get(
    '/console/api/system',
    jsonHandler(() => Promise.resolve({ name, routes })),
  );
  app.get('/console/api/status', jsonHandler(sources.status));
  app.get('/console/api/ledger', jsonHandler(sources.ledger));
  app.get(
    '/console/api/session',
    jsonHandler(async () => ({ token: await sources.token() })),
  );
  app.get(
    '/console/api/replicas',
    jsonHandler(async (): Promise<ReplicaView> => ({
      ...((await sources.replicas?.()) ?? { services: [], gateways: [] }),
      at: Date.now(),
      controllable: sources.control !== undefined,
    })),
  );
  app.get('/console/api/traces/:orderId', ({ params }, response) =>
    jsonHandler(async () => (await sources.traces?.find(params.orderId)) ?? { spans: [], dropped: 0 })(
      params,
      response,
    ),
  );
  if (sources.traces && 'add' in sources.traces) mountTraceEndpoint(app, sources.traces);
  app.post('/console/api/replicas/:name/:action', ({ headers, params }, response) => {
    const action = replicaActions.find((each) => each === params.action);
    // A page of another site can send this here, though it cannot read the answer; browsers say who sends it.
    if (headers.origin !== undefined && headers.origin !== `http://${headers.host}`) response.status(403).end();
    else response.status(action && sources.control?.(params.name, action) ? 204 : 404).end();
  });
}

function jsonHandler(read: () => Promise<object>) {
  return async (_request: unknown, response: Response): Promise<void> => {
    try {
      response.set(HEADERS).json(await read());
    } catch {
      response
        .set({ ...HEADERS, 'retry-after': '1' })
        .status(503)
        .type('application/problem+json')
        .send(
          JSON.stringify({
            type: 'https://tradewind.dev/problems/service-unavailable',
            title: 'A service does not answer',
            status: 503,
            code: 'service-unavailable',
          }),
        );
    }
  };
}
