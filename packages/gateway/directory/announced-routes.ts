import type { Clock } from '@tradewind/chassis/clock.ts';
import { MAX_BODY_LIMIT } from '@tradewind/chassis/http/body-rules.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { ANNOUNCEMENT_PATH } from '@tradewind/core/http/public-route.ts';
import { z } from 'zod';
import type { FoundRoute, RouteSource } from './route-directory.ts';

const ASK_WITHIN_MS = 2_000;
/** A pod is asked for its routes again after this time, since its address may have been given to another pod. */
const ASK_AGAIN_MS = 30_000;
/**
 * How long a service's routes are kept while it has no pod. Its callers then get 503 and retry, where 404 would make
 * them give up.
 */
const REMEMBER_MS = 600_000;

const announcement = z.object({
  routes: z.array(
    z.object({
      method: z.enum(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']),
      path: z.string().startsWith('/'),
      service: z.string().regex(/^[a-z][a-z0-9-]*$/),
      tokenOptional: z.boolean().exactOptional(),
      idempotent: z.boolean().exactOptional(),
      keyOptional: z.boolean().exactOptional(),
      ownShape: z.boolean().exactOptional(),
      priority: z.number().exactOptional(),
      headers: z.array(z.string()).exactOptional(),
      bodyLimit: z.int().positive().max(MAX_BODY_LIMIT).exactOptional(),
      webhook: z.string().exactOptional(),
      live: z.string().exactOptional(),
    }),
  ),
});

export interface AnnouncedRoutesOptions {
  /** Returns the origins of the processes that are ready. */
  findOrigins(): Promise<string[]>;
  /** An HTTP client that takes an origin in place of a service name. */
  http: HttpClient;
  clock: Clock;
}

/**
 * Creates a route source that asks the pods of separately deployed services for their routes. During an upgrade it
 * returns the routes of both old and new pods.
 */
export function announcedRoutes({ findOrigins, http, clock }: AnnouncedRoutesOptions): RouteSource {
  const byOrigin = new Map<string, { routes: FoundRoute[]; askedAt: number }>();
  const byService = new Map<string, { routes: FoundRoute[]; seenAt: number }>();

  const refresh = async (origin: string): Promise<void> => {
    if (clock.elapsed() - (byOrigin.get(origin)?.askedAt ?? -Infinity) < ASK_AGAIN_MS) return;
    const request = { service: origin, method: 'GET', path: ANNOUNCEMENT_PATH, headers: {} };
    const { body } = await http.send({ ...request, deadline: clock.now() + ASK_WITHIN_MS });
    byOrigin.set(origin, { ...announcement.parse(JSON.parse(body.toString())), askedAt: clock.elapsed() });
  };

  return async () => {
    const origins = await findOrigins();
    // A process that does not answer is asked again the next time, and holds up no other.
    await Promise.allSettled(origins.map(refresh));
    for (const origin of byOrigin.keys()) if (!origins.includes(origin)) byOrigin.delete(origin);
    const told = [...byOrigin.values()].flatMap(({ routes }) => routes);
    for (const [service, routes] of Map.groupBy(told, (route) => route.service))
      byService.set(service, { routes, seenAt: clock.elapsed() });
    for (const [service, { seenAt }] of byService)
      if (clock.elapsed() - seenAt > REMEMBER_MS) byService.delete(service);
    return [...byService.values()].flatMap(({ routes }) => routes);
  };
}
