import type { ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { timeForCalls } from '@tradewind/chassis/stop-budget.ts';
import type { AdmissionConfig } from '../config.ts';
import type { Gateway } from '../service.ts';
import { createCors } from './cors.ts';
import { findSwagger, mountDocs } from './docs.ts';

/**
 * Returns what a port puts in front of a gateway: the limits of bodies, the path prefix, `/docs` and CORS.
 * @param mountPages adds the further pages of this kind of process
 */
export function frontOf(
  { bodies, prefix, takesCookies, hasHomePage }: Pick<Gateway, 'bodies' | 'prefix' | 'takesCookies' | 'hasHomePage'>,
  { CORS_ORIGINS = [], KEEP_ALIVE_TIMEOUT_MS }: AdmissionConfig,
  mountPages?: ListenOptions['mounts'],
): Partial<ListenOptions> {
  const mounts: ListenOptions['mounts'] = (app) => {
    // The console's redirect from `/` gives way to a page of the system.
    app.get(/^\/$/, (_request, _response, next) => (hasHomePage() ? next('router') : next()));
    mountDocs(app, prefix);
    mountPages?.(app);
  };
  return {
    bodies,
    lightSignals: true,
    keepAliveTimeoutMs: KEEP_ALIVE_TIMEOUT_MS,
    rewrite: prefix.strip,
    middleware: createCors(CORS_ORIGINS, takesCookies),
    // A port without pages does not load Express.
    ...((mountPages ?? findSwagger()) && { mounts }),
  };
}

/** Lets the requests that wait for a database use the time of a stop, since a node's drain may move the primary too. */
export function graceOf(
  databaseWaitMs: number,
  { STOP_WITHIN_MS }: { STOP_WITHIN_MS: number },
): Partial<ListenOptions> {
  return databaseWaitMs > 0 ? { graceMs: timeForCalls(STOP_WITHIN_MS) } : {};
}
