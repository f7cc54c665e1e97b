import { AsyncLocalStorage } from 'node:async_hooks';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { ANYTHING, DEPENDS_ON, toSubject, type Subject } from './protocol.ts';

const noted = new AsyncLocalStorage<Set<Subject>>();

/**
 * Notes that the answer of the current request stays the same until one of these names changes. Outside of a read for an
 * event stream, it does nothing.
 */
export function dependOn(names: () => Iterable<string>): void {
  const subjects = noted.getStore();
  if (subjects) for (const name of names()) subjects.add(toSubject(name));
}

/** Notes that any change in the route's sources may change the answer of the current request. */
export function dependOnAnything(): void {
  noted.getStore()?.add(ANYTHING);
}

/**
 * Lets the gateway serve a `GET` as an event stream. If `handle` does not call `dependOn`, its answer depends on all of
 * its sources.
 * @param sources name the sources of changes that tell when to read again.
 */
export function toLiveRoute(route: Route, ...sources: string[]): Route {
  const handleNoting: Route['handle'] = async (request) => {
    const subjects = new Set<Subject>();
    const response = await noted.run(subjects, () => route.handle(request));
    const listed = subjects.size > 0 ? [...subjects] : [ANYTHING];
    return { ...response, headers: { ...response.headers, [DEPENDS_ON]: listed.join() } };
  };
  return {
    ...route,
    live: sources.join(),
    handle: (request) => (DEPENDS_ON in request.headers ? handleNoting(request) : route.handle(request)),
  };
}
