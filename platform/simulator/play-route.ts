import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { PATH_PARAMETER } from '@tradewind/chassis/http/path-template.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import type { OwnRoute } from '@tradewind/core/routes/own-route-types.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { withMemoryService, type Surroundings } from './memory-service.ts';
import type { RouteTestRequest, RouteTestResult } from './route-test.ts';

type Played = Pick<OwnRoute, 'method' | 'path' | 'uses'>;

/** Runs a service of one route and the parts that it uses, for one request. */
export function playRoute(
  part: Part,
  route: Played,
  around: Surroundings,
  request: RouteTestRequest,
): Promise<RouteTestResult> {
  const tested = { part, title: `${route.method} ${route.path}`, uses: route.uses, ...around };
  return withMemoryService(tested, async ({ declared, runtime, running, memory, errors, bugs }) => {
    const { events } = memory.of(declared.name).store;
    const before = events.length;
    const { status, headers, body, cookies = [] } = await createServiceHandler(running, runtime)(toRaw(route, request));
    if (status === 500 || bugs.length > 0) throw bugs[0] ?? errors.at(-1);
    const decoder = new Decoder(Object.values(declared.contract.events));
    const written = events.slice(before).flatMap(({ event }) => (decoder.find(event) ? decoder.decode(event) : []));
    const text = body.toString();
    return {
      status,
      headers,
      cookies,
      body: headers['content-type']?.includes('json') ? JSON.parse(text) : text,
      events: written.map(({ type, data }) => ({ type, data })),
    };
  });
}

function toRaw({ method, path }: Played, request: RouteTestRequest): RawRequest {
  const { params = {}, query = {}, body, headers = {} } = request;
  const filled = path.replaceAll(PATH_PARAMETER, (_, name: string) => encodeURIComponent(params[name] ?? ''));
  const caller = encodeCaller(toCaller(request));
  return {
    method,
    path: withQuery(filled, Object.entries(query)),
    headers: {
      'content-type': 'application/json',
      ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
      ...(caller !== undefined && { 'x-caller': caller }),
    },
    body: Buffer.from(JSON.stringify(body) ?? ''),
  };
}

function toCaller({ customer }: RouteTestRequest): Caller {
  if (customer === undefined) return { role: 'operator', name: 'test' };
  if (customer === null) return { role: 'anonymous' };
  return typeof customer === 'string'
    ? { role: 'customer', customerId: customer }
    : { role: 'customer', customerId: customer.id, roles: customer.roles };
}
