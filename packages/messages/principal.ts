import type { Principal } from './envelope.ts';

/** The principal of messages that no request caused: steps of sagas, timers and other background work. */
export const SYSTEM: Principal = { authtype: 'system' };

export const UNKNOWN: Principal = { authtype: 'unknown' };

const LABELS: Record<Principal['authtype'], string> = {
  app_user: 'customer',
  user: 'operator',
  service_account: 'service',
  unauthenticated: 'anonymous',
  system: 'system',
  unknown: 'unknown',
};

/** The words with which `formatPrincipal` begins. */
export const PRINCIPAL_KINDS: readonly string[] = Object.values(LABELS);

/**
 * Reads a message's principal. It is `unknown` if the message has none, as those of releases up to 0.2.0, or a kind
 * that is not in `authTypes`.
 */
export function principalOf({ authtype, authid }: Partial<Principal>): Principal {
  if (authtype === undefined || !Object.hasOwn(LABELS, authtype)) return UNKNOWN;
  return typeof authid === 'string' ? { authtype, authid } : { authtype };
}

/** Formats a message's principal: `customer:ID`, `operator:ID`, `service:NAME`, `anonymous`, `system` or `unknown`. */
export function formatPrincipal(message: Partial<Principal>): string {
  const { authtype, authid } = principalOf(message);
  return authid === undefined ? LABELS[authtype] : `${LABELS[authtype]}:${authid}`;
}
