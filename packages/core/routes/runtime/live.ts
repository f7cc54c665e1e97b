import type { Route } from '@tradewind/chassis/http/route.ts';
import { toLiveRoute } from '../../http/runtime/live/live-route.ts';
import { STREAMS, TIME } from '../../http/runtime/live/protocol.ts';
import { TABLES } from '../../tables/changes/source.ts';
import { sourceOf } from '../../views/reading/changes.ts';
import type { OwnRoute, Usable } from '../own-route-types.ts';

/** Lets the gateway serve a `GET` as an event stream, if it answers with JSON and uses something that can change. */
export function withChanges({ method, uses }: OwnRoute, route: Route): Route {
  const sources = new Set(uses.flatMap((used) => changeSourceOf(used) ?? []));
  const isJson = route.responses[200]?.contentTypes?.includes('application/json');
  return method === 'GET' && isJson && sources.size > 0 ? toLiveRoute(route, ...sources) : route;
}

/** Names the source that tells when a used part has changed; undefined for settings, which never do. */
export function changeSourceOf(used: Usable): string | undefined {
  switch (used.kind) {
    case 'settings':
      return undefined;
    case 'aggregate':
    case 'saga':
      return STREAMS;
    case 'view':
      return sourceOf({ name: String(used.name) });
    case 'query':
      return TABLES;
    default:
      return TIME;
  }
}
