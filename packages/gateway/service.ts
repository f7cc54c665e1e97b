import { registerKeyMetrics } from '@tradewind/chassis/auth/metrics.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { createBaseHandler } from '@tradewind/chassis/http/base-handler.ts';
import { DEFAULT_BODY_LIMIT, type BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import { authorize } from '@tradewind/chassis/http/caller.ts';
import type { HttpClient, HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { endToEndHeaders } from '@tradewind/chassis/http/end-to-end.ts';
import { hasKey } from '@tradewind/chassis/http/idempotency.ts';
import { CLIENT_ADDRESS } from '@tradewind/chassis/http/named-headers.ts';
import { applyPreconditions } from '@tradewind/chassis/http/preconditions.ts';
import type { Handler, RawRequest, RawResponse, RoutedRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { answerUnrouted, splitTarget } from '@tradewind/chassis/http/router.ts';
import type { TraceContext } from '@tradewind/chassis/http/trace-context.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { privacyProblems } from '@tradewind/core/privacy/errors.ts';
import type { Manifest, PublicRoute, ServiceManifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { RateLimiter, type SharedRateLimit } from '@tradewind/resilience/rate-limiter.ts';
import type { Rate } from '@tradewind/resilience/token-buckets.ts';
import type { CallerOptions } from './callers/find-caller.ts';
import { limitGuesses, type Sender } from './callers/guesses.ts';
import { Sessions } from './callers/sessions.ts';
import type { Directory, FoundRoute } from './directory/route-directory.ts';
import { createAdmission } from './http/admission.ts';
import { describeCalls } from './http/calls.ts';
import { clientNetwork, createClientAddress, createProxyCheck } from './http/client-address.ts';
import { DatabaseWaits } from './http/database-waits.ts';
import { checkErasure, isErasure } from './http/erasures.ts';
import { withErrorShape } from './http/error-shape.ts';
import { toServiceHeaders } from './http/headers.ts';
import { isLogRoute, LogReaders } from './http/log-readers.ts';
import { createLoggedSend } from './http/logged-send.ts';
import { createPublicDocument, withServer, type PublicApi } from './http/openapi.ts';
import { isOutcomePending, OutcomeWaits } from './http/outcome-waits.ts';
import { createPathPrefix, prefixLinks, type PathPrefix } from './http/path-prefix.ts';
import { ReadWaits } from './http/read-waits.ts';
import { createReadinessCheck, limitToCaller } from './http/readiness.ts';
import { RequestsInFlight } from './http/requests-in-flight.ts';
import { createChangingRouter, hasOwnShape, isServiceRoute, mayWaitAt, mayWaitFor } from './http/routing.ts';
import { partyOf, type Party } from './http/shares.ts';
import { createStartLines, type StartLimits } from './http/starts.ts';
import { WebhookRefusals } from './http/webhook-refusals.ts';
import { LiveStreams } from './live/live-streams.ts';
import type { StreamLimits } from './live/open-streams.ts';
import { prefersEventStream } from './live/request.ts';
import { createUpstreamForwarding, type Upstreams } from './upstreams/forward.ts';
import type { Admitted } from './upstreams/request.ts';
import { withBearer } from './upstreams/websockets/token.ts';
import { Tunnels } from './upstreams/websockets/tunnels.ts';

/** The parts of a system's manifest that the gateway reads. */
export type GatewayManifest = PublicApi &
  Pick<Manifest, 'roles' | 'tenants' | 'platformRole' | 'upstreams'> & {
    services: Pick<ServiceManifest, 'name' | 'correlatedBy'>[];
  };

export interface GatewayPorts {
  http: HttpClient;
  tokens: TokenVerifier;
  /** Counts each caller's requests for all gateways. By default each gateway counts for itself. */
  sharedRate?: SharedRateLimit | undefined;
  /** The source of routes that are discovered at run time. Without it, the routes are those of the manifest. */
  directory?: Directory | undefined;
  upstreams?: Upstreams | undefined;
  /** The hints of the services. Without them, whatever waits is polled for. */
  wakeup?: Wakeup | undefined;
}

export interface GatewaySettings {
  /** Deadline of each request, in ms from its arrival. */
  timeoutMs: number;
  /** The rate limit of each caller. */
  rate: Rate;
  /** Concurrent requests of all callers; those with a priority may take a tenth more. */
  maxInFlight: number;
  /** The most requests that wait for an outcome, and the most reads that wait for a write. */
  maxWaiting: number;
  /** How long a request that may be repeated waits for its service's database. Default: 0. */
  databaseWaitMs?: number;
  /** Paces the starts of sagas. Set it only if the services are in the gateway's process, since it knows no replicas. */
  starts?: StartLimits;
  /** The most bytes of request bodies that have not arrived in full. */
  unfinishedBytes?: number;
  /** The limits of event streams, which do not count as requests in flight. */
  streams: StreamLimits;
  /** The largest request body of a route that has no limit of its own, in bytes. */
  bodyLimit: number;
  /** Proxies whose headers are trusted, as in `createClientAddress`. */
  proxies: string[];
  /** The header in which trusted proxies name the client, in lower case. */
  clientHeader: string;
  /** The path under which clients reach the gateway, such as `/shop`; empty for none. */
  pathPrefix?: string;
  /** The other origins whose pages may write with the user's cookies. */
  origins?: readonly string[];
}

export type Gateway = Service & {
  handler: Handler;
  bodies: BodyRules;
  prefix: PathPrefix;
  /** Whether a caller may be named by a cookie. */
  takesCookies: boolean;
  /** Whether the system answers `GET /` itself. */
  hasHomePage(): boolean;
  /** Whether a request may be held while a database is away, and sent again. */
  mayWait(raw: RawRequest): boolean;
};

const DEFAULTS: GatewaySettings = {
  timeoutMs: 10_000,
  rate: { perSecond: 2_000, burst: 4_000 },
  maxInFlight: 1_000,
  maxWaiting: 1_000,
  streams: { inAll: 10_000, ofCaller: 100 },
  bodyLimit: DEFAULT_BODY_LIMIT,
  proxies: [],
  clientHeader: 'x-forwarded-for',
};

/** With upstreams, a request may take this long to arrive, which lets 16 MiB pass a line of 0.5 Mbit/s. */
const UPLOAD_MS = 300_000;

/** What is known of a request when it arrives. */
interface Arrival {
  trace: TraceContext;
  deadline: number;
  /** Response headers; the caller's rate limit is added to them. */
  limits: Record<string, string>;
}

/**
 * Creates the gateway, the entry point of the platform. It finds the route, verifies the token, applies the rate limit,
 * and forwards the request with the caller's identity, a deadline and a trace context, which no caller can forge. It
 * reads no body but that of an erasure.
 */
export function gateway(
  manifest: GatewayManifest,
  { http, tokens, sharedRate, directory, upstreams, wakeup }: GatewayPorts,
  runtime: ServiceRuntime,
  settings: Partial<GatewaySettings> = {},
): Gateway {
  const chosen = { ...DEFAULTS, ...settings };
  const { timeoutMs, rate, maxInFlight, bodyLimit, unfinishedBytes, proxies, clientHeader } = chosen;
  const correlators = new Map(manifest.services.map(({ name, correlatedBy }) => [name, correlatedBy]));
  const { clock } = runtime;
  const limiter = new RateLimiter({ clock, rate, ...(sharedRate && { shared: sharedRate }) });
  const sending = createSending(http, runtime, chosen);
  const own = openSessions(manifest, { ask: sending.ask, limiter, clock, timeoutMs });
  const trusted = { origins: settings.origins ?? [], isProxy: createProxyCheck(proxies) };
  const admit = createAdmission({ tokens, own, ...trusted, limiter, rate, bodyLimit });
  const requests = new RequestsInFlight(maxInFlight);
  const prepare = createPrepare(admit, createClientAddress(proxies, clientHeader), sending.databases);
  const document = createPublicDocument({ http, clock, api: publicApiOf(manifest, directory) });
  const readiness = createReadinessCheck([...correlators.keys()], http, clock);
  const routes = () => directory?.routes ?? manifest.routes;
  const router = createChangingRouter(routes, bodyLimit, manifest.upstreams);
  const prefix = createPathPrefix({ configured: settings.pathPrefix ?? '', proxies, routes, logger: runtime.logger });
  registerKeyMetrics(tokens, runtime.metrics);
  const ports = { http, directory, upstreams, wakeup, requests, ...sending };
  const { forward, interruptWaits, stop } = createForwarding(ports, runtime, chosen);
  const find = ({ method, path }: RawRequest) => router().find(method, splitTarget(path).path);
  let id: string | undefined;

  const serve = async (entry: FoundRoute, raw: RawRequest, arrival: Arrival): Promise<RawResponse> => {
    const asked = await requests.identify(() => prepare(entry, entry.upstream ? withBearer(raw) : raw, arrival));
    const refusal = isErasure(entry)
      ? await checkErasure(asked.request, routes(), (each) => sending.ask(each, asked.caller))
      : undefined;
    const answer = refusal ?? (await forward(entry, asked));
    if (answer.cookies) asked.session?.forget(); // This may be a logout, which should count at once.
    return toClientResponse(answer, prefix.of(raw), entry);
  };

  const route = (raw: RawRequest): RoutedRequest => {
    const match = find(raw);
    if (match.type !== 'found') return { respond: () => answerUnrouted(match, raw.method) };
    const { entry: operation, params } = match;
    const limits = {};
    const correlatedBy = isServiceRoute(operation) ? correlators.get(operation.service) : undefined;
    return {
      operation,
      correlationId: correlatedBy === undefined ? undefined : params[correlatedBy],
      headers: limits,
      respond: (trace, now) =>
        isServiceRoute(operation)
          ? serve(operation, raw, { trace, deadline: now + timeoutMs, limits })
          : operation.path === '/calls'
            ? describeCalls(raw, tokens, { metrics: runtime.metrics, id: (id ??= runtime.random.id()) })
            : document().then((body) => applyPreconditions(raw, jsonResponse(withServer(body, prefix.of(raw))))),
    };
  };
  const refusals = new WebhookRefusals(runtime, (path) => {
    // A webhook is found whatever the method, so that a provider's challenge by `GET` is noted if it gets 405.
    const match = router().find('POST', splitTarget(path).path);
    return match.type === 'found' && isServiceRoute(match.entry) ? match.entry.webhook : undefined;
  });
  const handler = createBaseHandler(
    { name: 'gateway', problems: privacyProblems },
    runtime,
    route,
    refusals.noteResponse,
  );

  return {
    name: 'gateway',
    routes: [],
    problems: {},
    handler: withErrorShape(handler, manifest.errors, (raw) => hasOwnShape(find(raw))),
    bodies: {
      limitOf: (request) => router().limitOf(request),
      unfinishedBytes,
      withinMs: manifest.upstreams && UPLOAD_MS,
      onRefused: refusals.noteProblem,
    },
    prefix,
    takesCookies: Boolean(manifest.identify?.cookies.length),
    hasHomePage: () => router().find('GET', '/').type === 'found',
    mayWait: (raw) => mayWaitAt(find(raw), raw),
    start: () => Promise.resolve(),
    stop,
    interruptWaits,
    unreadyReasons: untilReached(readiness),
    readinessDetails: async (authorization) => ({
      ...(await limitToCaller(await readiness(), authorization, tokens)),
      load: requests.load,
      ...(tokens.keys && { keys: tokens.keys() }),
    }),
  };
}

/** Creates what all requests to services share: the log of their failures, and the waits for their databases. */
function createSending(http: HttpClient, runtime: ServiceRuntime, settings: GatewaySettings) {
  const { timeoutMs, maxWaiting: limit, databaseWaitMs: withinMs = 0 } = settings;
  const sendLogged = createLoggedSend(runtime);
  return {
    sendLogged,
    ask: (request: HttpRequest, caller: Caller) => sendLogged(http, request, caller),
    databases: new DatabaseWaits({ http, clock: runtime.clock, withinMs, timeoutMs, limit }),
  };
}

type Sending = ReturnType<typeof createSending>;

function openSessions(
  manifest: GatewayManifest,
  { limiter, ...options }: Pick<Sending, 'ask'> & { limiter: RateLimiter; clock: Clock; timeoutMs: number },
): CallerOptions['own'] {
  const { identify: named } = manifest;
  if (!named) return undefined;
  const sessions = new Sessions({ service: named.service, declared: manifest, ...options });
  return { named, sessions, findSession: limitGuesses(sessions, limiter, options.clock) };
}

/** Creates the function that gets the answer to an admitted request. Whatever waits, waits here without a slot. */
function createForwarding(
  ports: Omit<GatewayPorts, 'tokens'> & Sending & { requests: RequestsInFlight },
  runtime: ServiceRuntime,
  { timeoutMs, maxWaiting: limit, streams, starts, proxies, clientHeader }: GatewaySettings,
) {
  const { clock } = runtime;
  const { http, directory, upstreams, wakeup, requests, sendLogged, ask, databases } = ports;
  const tunnels = new Tunnels(clock, streams);
  const toUpstream = createUpstreamForwarding(upstreams, { clock, tunnels, timeoutMs, proxies, clientHeader });
  const logReaders = new LogReaders({ http, ask, clock, timeoutMs });
  const reads = new ReadWaits({ clock, wakeup, limit });
  const outcomes = new OutcomeWaits({ ask, clock, timeoutMs, wakeup, limit });
  const live = new LiveStreams({ http, ask, runtime, timeoutMs, reads, wakeup, limits: streams });
  const lineOf = createStartLines(starts, clock);
  /** A listener or an upstream checks no token, so its 401 is no sign of distrust. */
  const forwardOutside = ({ listener, upstream }: FoundRoute, asked: Admitted, party: Party) => {
    const send = (client: HttpClient, sent: HttpRequest) =>
      requests.send(party, sent, (each) => sendLogged(client, each));
    if (!listener) return upstream && toUpstream(upstream, asked, send);
    authorize(asked.caller, listener);
    return send(directory?.http ?? http, { ...asked.request, service: listener.origin });
  };
  const forward = async (entry: FoundRoute, asked: Admitted) => {
    const { raw, request, caller } = asked;
    const party = partyOf(caller, request.client);
    const outside = forwardOutside(entry, asked, party);
    if (outside) return outside;
    if (isLogRoute(entry)) return logReaders.read(request, caller);
    const send = (sent: HttpRequest) => requests.send(party, sent, (each) => ask(each, caller));
    if (entry.live !== undefined)
      return raw.method === 'GET' && prefersEventStream(raw.headers)
        ? live.open({ ...asked, route: { ...entry, live: entry.live } })
        : databases.send(party, request, raw.signal, (sent) => reads.read(party, sent, send));
    const line = lineOf(entry);
    const answer = await databases.send(party, request, raw.signal, (sent) =>
      line ? requests.send(party, sent, (each) => line.run(each, raw.signal, () => ask(each, caller))) : send(sent),
    );
    return isOutcomePending(answer) && hasKey(entry, raw.headers) ? outcomes.wait({ ...asked, party }, answer) : answer;
  };
  return {
    forward,
    stop: () => Promise.resolve(databases.stop()),
    interruptWaits: () => [logReaders, outcomes, live, tunnels].forEach((waits) => waits.interruptWaits()),
  };
}

/** Creates the function that admits a request, and builds the request to its service. It throws as `admit`. */
function createPrepare(
  admit: ReturnType<typeof createAdmission>,
  clientAddress: ReturnType<typeof createClientAddress>,
  databases: DatabaseWaits,
) {
  return async (entry: FoundRoute, given: RawRequest, { trace, deadline, limits }: Arrival): Promise<Admitted> => {
    const address = clientAddress(given);
    const client = clientNetwork(address);
    const hold: Sender['hold'] = (service, lookUp) =>
      mayWaitFor(entry, given)
        ? databases.hold(
            { service, party: partyOf({ role: 'anonymous' }, client), signal: given.signal },
            (renewed) => {
              deadline = renewed ?? deadline;
              return lookUp();
            },
          )
        : lookUp();
    const { raw, caller, session } = await admit(entry, given, {
      client,
      limits,
      traceparent: trace.traceparent,
      hold,
    });
    const headers = toServiceHeaders(raw.headers, caller, trace, entry.headers);
    if (address && entry.headers?.includes(CLIENT_ADDRESS)) headers[CLIENT_ADDRESS] = address;
    return { raw, caller, session, request: toServiceRequest(entry, raw, { headers, deadline, client }) };
  };
}

/**
 * Creates the gateway's readiness check. Until any service has been ready, the gateway may be misconfigured, and is not
 * ready. Later it stays ready when all services are down: its 503 tells callers more than a refused connection.
 */
function untilReached(readiness: ReturnType<typeof createReadinessCheck>): () => Promise<string[]> {
  let reached = false;
  return async () => {
    reached ||= Object.values((await readiness()).services).includes('ready');
    return reached ? [] : ['no service was ready yet'];
  };
}

/** Returns the routes for the OpenAPI document. Those of listeners are left out, since they have no document. */
function publicApiOf(manifest: PublicApi, directory: Directory | undefined): PublicApi {
  return {
    ...manifest,
    get routes() {
      return directory?.routes.filter(({ listener }) => !listener) ?? manifest.routes;
    },
  };
}

function jsonResponse(body: string): RawResponse {
  return { status: 200, headers: { 'content-type': 'application/json' }, body };
}

function toClientResponse(
  { status, headers, body, cookies, repeated, rest }: HttpResponse,
  prefix: string,
  { upstream }: FoundRoute,
): RawResponse {
  const response: RawResponse = { status, headers: prefixLinks(endToEndHeaders(headers), prefix), body };
  if (cookies) response.cookies = cookies;
  if (repeated && upstream) response.repeated = repeated;
  if (upstream?.verbatim) response.isVerbatim = true;
  if (rest) response.rest = rest;
  return response;
}

/**
 * Builds the request to a service. If the client disconnects, a read is aborted, but a write goes on, so that its
 * outcome is not left unknown.
 */
function toServiceRequest(
  entry: PublicRoute,
  { method, path, body, signal }: RawRequest,
  { headers, deadline, client }: Required<Pick<HttpRequest, 'headers' | 'deadline' | 'client'>>,
): HttpRequest {
  const { service, priority } = entry;
  const request: HttpRequest = { service, method, path, headers, deadline, client, acceptsRest: true };
  if (priority !== undefined) request.priority = priority;
  if (hasKey(entry, headers)) request.repeatable = true;
  if (body.length) request.body = body;
  if (signal && (method === 'GET' || method === 'HEAD')) request.signal = signal;
  return request;
}
