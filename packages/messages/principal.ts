import type { Principal } from './envelope.ts';

/** The principal of what no request caused: steps of sagas, timers and other background work. */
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

/** Reads who caused a message. That is unknown if an earlier release wrote it, or a writer with other kinds of principal. */
export function principalOf({ authtype, authid }: Partial<Principal>): Principal {
  if (authtype === undefined || !Object.hasOwn(LABELS, authtype)) return UNKNOWN;
  return typeof authid === 'string' ? { authtype, authid } : { authtype };
}

/** Formats who caused a message: `customer:ID`, `operator:ID`, `service:NAME`, `anonymous`, `system` or `unknown`. */
export function formatPrincipal(message: Partial<Principal>): string {
  const { authtype, authid } = principalOf(message);
  return authid === undefined ? LABELS[authtype] : `${LABELS[authtype]}:${authid}`;
}
