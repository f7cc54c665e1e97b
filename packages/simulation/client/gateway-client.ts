import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { listOwnRoutes, type PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { chance } from '../plan/draw.ts';
import { sendToAny } from '../ports/http.ts';
import type { PreparedSystem, Simulation } from '../runtime/simulation.ts';
import { clientSource } from '../runtime/trace.ts';
import type { RequestMoment } from '../story/moment.ts';
import { toAnswer } from '../workload/requests.ts';

export interface GatewayRequest {
  method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  path: string;
  /** The caller, as `customer:ID` or `operator:NAME`. Without one, the request has no token. */
  as?: string;
  /** The sender's name in the failure report. A request without a name is left out of the report. */
  who?: string;
  key?: string;
  body?: object;
  accept?: string;
  headers?: Record<string, string>;
  /** A body that is sent as it is, in the place of `body`, and its headers, with lower-case names. */
  raw?: { body: Buffer; headers: Record<string, string> };
}
export interface GatewayReply {
  status: number;
  headers: Record<string, string>;
  body: Record<string, unknown>;
  text: string;
  /** The `Cookie` header that a browser would send back. */
  cookie: string;
}

const REQUEST_TIMEOUT_MS = 10_000;
/** HTTP statuses after which the same request may succeed later. */
export const RETRYABLE_STATUSES = new Set([429, 503, 504]);

/** A simulated external client, which sends requests to the gateway and retries them until they are answered. */
export class GatewayClient {
  readonly #simulation: Simulation;
  readonly #random;
  /** The requests that were answered with a success. */
  readonly accepted: GatewayRequest[] = [];
  /** The requests that have started a saga under an id of their own choice. */
  readonly starts: GatewayRequest[] = [];
  /** How many requests have no final answer yet. */
  waiting = 0;
  /** Counts the final responses to named clients, by keys such as `POST /rooms/{roomId} 200`. */
  readonly answers = new Map<string, number>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#random = seededRandom(`${simulation.seed}:client`);
  }

  /** Sends a request until it gets a final answer, however long that takes. */
  async send(asked: GatewayRequest): Promise<GatewayReply> {
    const { who, method, path } = asked;
    const { trace, system } = this.#simulation;
    const match = system.findRoute(method, splitTarget(path).path);
    const route = match.type === 'found' ? match.entry : undefined;
    const answer: RequestMoment['answer'] = {};
    const to = route?.service ?? 'gateway';
    if (who !== undefined)
      trace.tell(() => ({
        kind: 'request',
        who,
        service: to,
        method,
        path,
        body: toToldBody(asked),
        isAsOperator: asked.as?.startsWith('operator:') === true && admitsCustomers(system, route),
        answer,
      }));
    this.waiting += 1;
    const reply = await this.#retry(asked).finally(() => (this.waiting -= 1));
    Object.assign(answer, { status: reply.status, code: reply.status >= 400 ? asRecord(reply.body).code : undefined });
    this.#noteStart(asked, reply);
    this.#simulation.owners.noteExchange(asked, route, reply);
    this.#simulation.restores.noteAnswer(who, path);
    const name = `${method} ${route?.path ?? '(no route)'} ${reply.status}`;
    if (who !== undefined) this.answers.set(name, (this.answers.get(name) ?? 0) + 1);
    return reply;
  }

  #noteStart(asked: GatewayRequest, { status, body }: GatewayReply): void {
    if (status === 202 && Object.values(asked.body ?? {}).includes(asRecord(body)['id'] ?? NaN))
      this.starts.push(asked);
  }

  acceptedUnder(key: string): GatewayRequest[] {
    return this.accepted.filter((request) => request.key === key);
  }

  async #retry(asked: GatewayRequest): Promise<GatewayReply> {
    for (let attempt = 0; ; attempt += 1) {
      const reply = await this.sendOnce(asked);
      if (reply && reply.status < 300) this.accepted.push(asked);
      if (reply && !RETRYABLE_STATUSES.has(reply.status)) return reply;
      // A read that waits for a write which a restore has lost would wait for ever.
      if (reply && asked.method === 'GET' && this.#simulation.restores.concernsVanished(asked.path)) return reply;
      await this.#simulation.clock.sleep(50 + this.#random.next() * backoffMs(attempt, 100, 2_000));
    }
  }

  /**
   * Sends a request without retries.
   * @returns undefined when there was no answer.
   */
  async sendOnce(asked: GatewayRequest): Promise<GatewayReply | undefined> {
    const { method, path, key } = asked;
    const deadline = this.#simulation.clock.now() + REQUEST_TIMEOUT_MS;
    const what = key === undefined ? path : `${path} key ${key}`;
    this.#note(`asks ${method} ${what}`);
    try {
      const request = { service: 'gateway', method, path, deadline, ...toContent(asked) };
      return this.#toReply(
        what,
        await sendToAny(this.#simulation, request, { timeoutMs: REQUEST_TIMEOUT_MS, random: this.#random }),
      );
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#note(`gets nothing from ${method} ${what}: ${error.code}`);
      return undefined;
    }
  }

  happens(probability: number): boolean {
    return chance(this.#random, probability);
  }

  #toReply(path: string, { status, headers, body, cookies = [] }: HttpResponse): GatewayReply {
    const text = body.toString();
    this.#note(`gets ${status} from ${path}`, text);
    if (status >= 500 && !RETRYABLE_STATUSES.has(status))
      this.#simulation.breaches.push({
        invariant: 'no-internal-error',
        subject: path,
        detail: `${status}: ${text.slice(0, 300)}`,
      });
    return toAnswer(status, headers, text, cookies);
  }

  #note(what: string, text = ''): void {
    this.#simulation.trace.note(clientSource, what, () => text.slice(0, 160));
  }
}

/** Returns a webhook's request as its provider sends it. */
export function toRawContent(
  body: string | Uint8Array,
  headers: Record<string, string>,
): NonNullable<GatewayRequest['raw']> {
  return { body: Buffer.from(body), headers: inLowerCase(headers) };
}

function inLowerCase(headers: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}

export function toContent({
  as,
  key,
  body,
  accept,
  headers: own = {},
  raw,
}: GatewayRequest): Pick<HttpRequest, 'headers' | 'body'> {
  const headers = {
    ...(as !== undefined && { authorization: `Bearer ${as}` }),
    ...(key !== undefined && { 'idempotency-key': key }),
    ...(body && { 'content-type': 'application/json' }),
    ...(accept !== undefined && { accept }),
    ...inLowerCase(own),
  };
  if (raw) return { headers: { ...headers, ...raw.headers }, body: raw.body };
  return { headers, ...(body && { body: JSON.stringify(body) }) };
}

/** Returns a request's body as the failure report shows it. */
function toToldBody({ body, raw }: GatewayRequest): RequestMoment['body'] {
  return raw ? { body: raw.body.toString() } : JSON.parse(JSON.stringify(body ?? {}));
}

function admitsCustomers({ services }: PreparedSystem, route: PublicRoute | undefined): boolean {
  return services
    .filter(({ name }) => name === route?.service)
    .flatMap(listOwnRoutes)
    .some(({ method, path, roles }) => method === route?.method && path === route.path && roles.includes('customer'));
}
