import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { erasureRequestSchema } from '@tradewind/core/privacy/erasure-request.ts';
import { findObstacles, harms, refuseHarm, type Finding } from '@tradewind/core/privacy/obstacles.ts';

interface Route {
  service: string;
  method: string;
  path: string;
}

type Send = (request: HttpRequest) => Promise<HttpResponse>;

export function isErasure({ service, method, path }: Route): boolean {
  return method === 'POST' && path === `/personal-data/${service}/erasures`;
}

/**
 * Searches all services for the harm that an erasure would do. One key seals a person's data in all of them, and the service
 * that destroys it sees only its own events. That service refuses a request that is not valid.
 * @returns the answer of a service that has refused the search, which the caller gets in place of an erasure.
 * @throws Problem `erasure-harmful`, or as `send`
 */
export async function checkErasure(
  request: HttpRequest,
  routes: readonly Route[],
  send: Send,
): Promise<HttpResponse | undefined> {
  const asked = erasureRequestSchema.safeParse(parseJson(request.body)).data;
  if (!asked || harms.every((harm) => asked.accept.includes(harm))) return undefined;
  const { 'content-type': _, ...headers } = request.headers;
  const findings: Finding[] = [];
  for (const { service, path } of routes.filter(isSearch)) {
    const query = new URLSearchParams(splitTarget(request.path).query);
    query.set('subject', asked.subject);
    for (let after: number | undefined = 0; after !== undefined;) {
      query.set('after', String(after));
      const { deadline } = request;
      const answer = await send({ service, method: 'GET', path: `${path}?${query.toString()}`, headers, deadline });
      if (answer.status !== 200) return answer;
      const page = JSON.parse(String(answer.body)) as { found: Finding[]; next?: number };
      findings.push(...page.found);
      after = page.next;
    }
  }
  refuseHarm(findObstacles(asked.subject, findings), asked.accept);
  return undefined;
}

function isSearch({ service, method, path }: Route): boolean {
  return method === 'GET' && path === `/personal-data/${service}/events`;
}

function parseJson(body: HttpRequest['body']): unknown {
  try {
    return JSON.parse(String(body));
  } catch {
    return undefined;
  }
}
