import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import type { ServedSystem } from '../../../bed/topologies/serve.ts';
import type { Client, Reply, Request } from '../client.ts';

/** An attempt that a frozen process has taken is given up after this time. */
const ATTEMPT_MS = 5_000;
const ANSWERED_WITHIN_MS = 180_000;

/** Makes the client of a served system, whose attempts go to its processes in turn. */
export function createHttpClient(system: ServedSystem, issuer: LocalIssuer): Client {
  async function attempt(request: Request): Promise<Reply> {
    const { method, path, body, key, headers, inlet, isIdentified, customer, roles, tenant } = request;
    const token = await issuer.issue(
      customer === undefined ? { operator: 'admin', tenant } : { customer, roles, tenant },
    );
    const response = await fetch(system.origin() + path, {
      method,
      headers: {
        ...(!inlet && !isIdentified && { authorization: `Bearer ${token}` }),
        ...(!inlet && key && { 'idempotency-key': key }),
        ...(body && { 'content-type': 'application/json' }),
        ...headers,
      },
      body: body && JSON.stringify(body),
      signal: AbortSignal.timeout(ATTEMPT_MS),
    });
    return { status: response.status, headers: Object.fromEntries(response.headers), text: await response.text() };
  }
  async function send(request: Request): Promise<Reply> {
    for (const end = Date.now() + ANSWERED_WITHIN_MS; Date.now() < end; await sleep(200)) {
      const reply = await attempt(request).catch(() => undefined);
      if (reply && ![429, 503, 504].includes(reply.status)) return reply;
    }
    throw new Error(`${request.method} ${request.path} gets no answer`);
  }
  return { send, sleep, now: Date.now };
}
