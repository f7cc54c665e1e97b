import type { Role } from '@tradewind/chassis/http/route.ts';

/** The HTTP path at which a service serves the events of its topic. */
export function feedPath(service: string): string {
  return `/log/${service}`;
}

export const FEED_ROLES: Role[] = ['listener', 'operator'];

/** A page without events repeats its `nextCursor` in this header, so that the gateway can wait without reading a body. */
export const EMPTY_PAGE_CURSOR = 'x-log-cursor';

export const MAX_WAIT_SECONDS = 30;
export const MAX_PAGE_EVENTS = 500;
/**
 * Maximum size of a page. The gateway buffers a response of this size, so a slow client holds no connection to a
 * service.
 */
export const MAX_PAGE_BYTES = 250_000;
