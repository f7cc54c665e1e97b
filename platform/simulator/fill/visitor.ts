import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Answer, RequestOptions, Visitor } from '@tradewind/core/systems/workload.ts';
import { toMilliseconds } from '@tradewind/messages/duration.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import {
  RETRYABLE_STATUSES,
  toContent,
  toRawContent,
  type GatewayRequest,
} from '@tradewind/simulation/client/gateway-client.ts';
import { choicesOf } from '@tradewind/simulation/workload/choices.ts';
import { encodePath, toAnswer, toKey } from '@tradewind/simulation/workload/requests.ts';

/** A visit may sleep for this long in all. Real time cannot be skipped, so a longer wait ends it. */
const MOST_SLEEP_MS = 5_000;
const ATTEMPTS = 10;
const ANSWER_WITHIN_MS = 60_000;

/** The gateway of a running system. */
export interface Gateway {
  origin: string;
  issue(subject: TokenSubject): Promise<string>;
}

/** Ends a visit at something that only a simulation can do. */
export class NeedsSimulation extends Error {}

/**
 * Creates a visitor of a running system. Its choices and idempotency keys follow from its id, so a repeated visit adds nothing.
 * @param onAnswer may end the visit by throwing
 */
export function createVisitor(
  gateway: Gateway,
  { id, tenant }: Pick<Visitor, 'id' | 'tenant'>,
  onAnswer: (request: GatewayRequest, answer: Answer) => void,
): Visitor {
  let [sent, sleptMs] = [0, 0];
  const ask = async (request: GatewayRequest) => {
    const answer = await sendUntilAnswered(gateway.origin, request);
    onAnswer(request, answer);
    return answer;
  };
  const tokenOf = ({ customer, roles }: RequestOptions) =>
    customer === null
      ? undefined
      : gateway.issue(
          customer === undefined ? { operator: 'workload', tenant } : { customer, roles: roles && [...roles], tenant },
        );
  const send: Visitor['send'] = async (method, path, body, options = {}) => {
    // Reads are not counted, since their number depends on how soon a view follows.
    const key = method === 'GET' ? undefined : (options.key ?? toKey(`${scopedId(tenant, id)}.${(sent += 1)}`));
    return ask({ method, path, as: await tokenOf(options), key, body, headers: options.headers });
  };
  return {
    id,
    tenant,
    random: choicesOf(seededRandom(`fill:${id}`)),
    get: (path, options) => send('GET', path, undefined, options),
    post: (path, body, options) => send('POST', path, body, options),
    send,
    deliver: (path, body, headers = {}) => ask({ method: 'POST', path, raw: toRawContent(body, headers) }),
    feed: () => Promise.reject(new NeedsSimulation('it feeds a source')),
    publish: () => Promise.reject(new NeedsSimulation('it publishes for a program')),
    now: () => Date.now(),
    async sleep(time) {
      const ms = typeof time === 'number' ? time : toMilliseconds(time, 'a sleep');
      sleptMs += ms;
      if (sleptMs > MOST_SLEEP_MS) throw new NeedsSimulation(`it sleeps for more than ${MOST_SLEEP_MS / 1_000} s`);
      await sleep(ms);
    },
  };
}

async function sendUntilAnswered(origin: string, request: GatewayRequest): Promise<Answer> {
  const { headers, body } = toContent(request);
  for (let attempt = 1; ; attempt += 1) {
    const response = await fetch(`${origin}${encodePath(request.path)}`, {
      method: request.method,
      headers,
      body: body as string | Buffer<ArrayBuffer> | undefined,
      redirect: 'manual',
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
    const [{ status }, text] = [response, await response.text()];
    if (!RETRYABLE_STATUSES.has(status) || attempt === ATTEMPTS)
      return toAnswer(status, Object.fromEntries(response.headers), text, response.headers.getSetCookie());
    await sleep(backoffMs(attempt, 100, 2_000));
  }
}
