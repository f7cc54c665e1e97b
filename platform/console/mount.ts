import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { Express, RequestHandler, Response } from 'express';
import { answerWith, HEADERS } from './answer.ts';
import type { Bundle } from './bundle.ts';
import { readDeadLetters } from './dead-letters.ts';
import type { Incident } from './incidents/incident.ts';
import { nextTicksOf } from './next-ticks.ts';
import { requireOperator, sessionOf } from './require-operator.ts';
import { requireSecret } from './require-secret.ts';
import {
  MAX_OPERATOR_LENGTH,
  replicaActions,
  type LedgerReport,
  type PlatformStatus,
  type ReplicaAction,
  type ReplicaView,
  type Traffic,
} from './status.ts';
import type { StorageReport } from './storage.ts';
import { mountTraceEndpoint } from './traces/mount.ts';
import type { TraceStore, TraceSummary, TraceView } from './traces/store.ts';
import { TrafficMeter } from './traffic.ts';

/** The data sources that the console needs from the platform that serves it. */
export interface ConsoleSources {
  system: Outline;
  /** Connects to the brokers, for the message rates on the map and for dead letters. */
  brokers(): Promise<{ log: Pick<Log, 'ends' | 'read'>; tasks: Pick<Tasks, 'deadLetters' | 'redrive'> }>;
  /** @param token the operator's own, if the console asks for one. */
  status(token?: string): Promise<PlatformStatus>;
  /** Finds what is wrong now. @param token as for `status` */
  incidents(token?: string): Promise<Incident[]>;
  ledger(): Promise<LedgerReport>;
  storage?(): Promise<StorageReport>;
  /**
   * Issues the token with which the page calls the public API, unless the operator brings one.
   * @param actor the person to record in the events that the page's requests cause
   */
  token?(actor?: string): Promise<string>;
  /** The default name of the person who uses the console. They can change it on the page. */
  operator?: string | undefined;
  /**
   * Returns the state of each service's replicas as their callers see it, if the services run as separate processes.
   */
  replicas?(): Promise<Omit<ReplicaView, 'at' | 'controllable'>>;
  /**
   * Injects a fault into a replica or revives it, if replicas are processes of this machine.
   * @returns false if there is no such replica.
   */
  control?(name: string, action: ReplicaAction): boolean;
  /** The source of traces. A `TraceStore` also receives spans by OTLP at `/v1/traces`. */
  traces?: TraceStore | { find(id: string): Promise<TraceView>; recent(): Promise<TraceSummary[]> };
}

const TYPES: Record<keyof Bundle, string> = {
  'index.html': 'text/html',
  'console.js': 'text/javascript',
  'console.css': 'text/css',
};

/**
 * Serves the console under /console, and redirects / there.
 * @param access the secret that each request to /console/api must have, or the verifier of the operator's token that it must
 *   have. Without either, the console hands an operator's token to anyone who can open it: mount it where only its users can
 *   connect.
 */
export function mountConsole(
  app: Express,
  files: Bundle,
  sources: ConsoleSources,
  access?: string | TokenVerifier,
): void {
  const file = (name: keyof Bundle) => (_request: unknown, response: Response) =>
    void response.set(HEADERS).type(TYPES[name]).send(files[name]);
  const isLocal = typeof access !== 'object';
  if (isLocal) app.use(['/console', '/v1/traces'], requireLocalhost);
  app.get(/^\/$/, (_request: unknown, response: Response) => response.redirect('/console'));
  // The page refers to its files by relative URLs, so that it works under any proxy's path prefix.
  app.get('/console', ({ path }, response) => {
    const page = files['index.html'].replaceAll('"./console/', path.endsWith('/') ? '"./' : '$&');
    response.set(HEADERS).type(TYPES['index.html']).send(page);
  });
  app.get('/console/console.js', file('console.js'));
  app.get('/console/console.css', file('console.css'));
  if (access !== undefined) app.use('/console/api', isLocal ? requireSecret(access) : requireOperator(access));
  // An operator's token comes in a header, which no other site's page can add.
  if (isLocal) app.use('/console/api', refuseOtherSites);
  const get = (name: string, read: () => Promise<object> | object) =>
    app.get(`/console/api/${name}`, (_request, response) => answerWith(response, read));
  get('system', () => sources.system);
  app.get('/console/api/status', (_request, response) =>
    answerWith(response, () => sources.status(sessionOf(response)?.token)),
  );
  mountIncidents(app, sources);
  get('ticks', () => nextTicksOf(sources.system, Date.now()));
  get('ledger', sources.ledger);
  if (sources.storage) get('storage', sources.storage);
  get('traffic', measureTraffic(sources));
  mountSession(app, sources);
  mountReplicas(app, sources);
  mountTraces(app, sources);
  if (isLocal && sources.traces && 'add' in sources.traces) mountTraceEndpoint(app, sources.traces);
  mountDeadLetters(app, sources);
}

/** Refuses a request that names another host, which keeps other web sites from reaching the console by DNS rebinding. */
const requireLocalhost: RequestHandler = (request, response, next) => {
  if (['localhost', '127.0.0.1', '[::1]'].includes(request.headers.host?.replace(/:\d+$/, '') ?? '')) next();
  else response.status(421).type('text/plain').send('The console answers on localhost only.\n');
};

/**
 * Refuses a POST of another site's page, which can send one here, though it cannot read the response. Behind a proxy the
 * page's origin differs from `Host`, and only `Sec-Fetch-Site` shows that the request is same-origin.
 */
const refuseOtherSites: RequestHandler = ({ method, headers }, response, next) => {
  const { origin, host, 'sec-fetch-site': site } = headers;
  const isOwn = origin === undefined || origin === `http://${host}` || site === 'same-origin';
  if (method === 'POST' && !isOwn) response.status(403).end();
  else next();
};

/** Returns a function that measures the log's traffic. Concurrent requests share one read of the log. */
function measureTraffic({ system, brokers }: ConsoleSources): () => Promise<Traffic> {
  const meter = new TrafficMeter(system.services);
  let measuring: Promise<Traffic> | undefined;
  return () =>
    (measuring ??= brokers()
      .then(({ log }) => meter.measure(log, Date.now()))
      .finally(() => (measuring = undefined)));
}

/** Concurrent requests share one round of questions, since all operators of the platform see the same. */
function mountIncidents(app: Express, sources: ConsoleSources): void {
  let reading: Promise<Incident[]> | undefined;
  app.get('/console/api/incidents', (_request, response) =>
    answerWith(response, async () => {
      reading ??= sources.incidents(sessionOf(response)?.token).finally(() => (reading = undefined));
      return { incidents: await reading };
    }),
  );
}

function mountSession(app: Express, sources: ConsoleSources): void {
  app.get('/console/api/session', ({ query }, response) =>
    answerWith(response, async () => {
      const own = sessionOf(response);
      if (own) return { ...own, isFixed: true };
      const given = typeof query['operator'] === 'string' ? query['operator'].trim() : '';
      const operator = given.slice(0, MAX_OPERATOR_LENGTH).toWellFormed() || sources.operator;
      return { token: await sources.token?.(operator), operator };
    }),
  );
}

function mountReplicas(app: Express, sources: ConsoleSources): void {
  app.get('/console/api/replicas', (_request, response) =>
    answerWith(response, async (): Promise<ReplicaView> => ({
      ...((await sources.replicas?.()) ?? { services: [], gateways: [] }),
      at: Date.now(),
      controllable: sources.control !== undefined,
    })),
  );
  app.post('/console/api/replicas/:name/:action', ({ params }, response) => {
    const action = replicaActions.find((each) => each === params.action);
    response.status(action && sources.control?.(params.name, action) ? 204 : 404).end();
  });
}

function mountTraces(app: Express, { traces }: ConsoleSources): void {
  app.get('/console/api/traces', (_request, response) =>
    answerWith(response, async () => ({ traces: (await traces?.recent()) ?? [] })),
  );
  app.get('/console/api/traces/:id', ({ params }, response) =>
    answerWith(response, async () => (await traces?.find(params.id)) ?? { spans: [], dropped: 0 }),
  );
}

function mountDeadLetters(app: Express, { brokers }: ConsoleSources): void {
  const path = '/console/api/dead-letters/:queue';
  const redrive = async (queue: string, ids?: string[]) => ({
    redriven: await (await brokers()).tasks.redrive(queue, ids),
  });
  app.get(path, ({ params, query }, response) =>
    answerWith(response, async () => readDeadLetters((await brokers()).tasks, params.queue, query)),
  );
  app.post(`${path}/redrive`, ({ params }, response) => answerWith(response, () => redrive(params.queue)));
  app.post(`${path}/:id/redrive`, ({ params }, response) =>
    answerWith(response, () => redrive(params.queue, [params.id])),
  );
}
