import type { Principal } from './envelope.ts';
import { readableId } from './readable-id.ts';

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
export function principalOf({ authtype, authid, authroles }: Partial<Principal>): Principal {
  if (authtype === undefined || !Object.hasOwn(LABELS, authtype)) return UNKNOWN;
  if (typeof authid !== 'string') return { authtype };
  return typeof authroles === 'string' ? { authtype, authid, authroles } : { authtype, authid };
}

/** Formats a message's principal: `customer:ID`, `operator:ID`, `service:NAME`, `anonymous`, `system` or `unknown`. */
export function formatPrincipal(message: Partial<Principal>): string {
  const { authtype, authid } = principalOf(message);
  return authid === undefined ? LABELS[authtype] : `${LABELS[authtype]}:${authid}`;
}

/** Who caused an event, as the routes for operators tell it. */
export interface Attribution {
  /** The principal, as `formatPrincipal` gives it. */
  by: string;
  /** The roles of the system's own that the caller had; absent if there were none. */
  roles?: string[] | undefined;
}

export function attributionOf(message: Partial<Principal>): Attribution {
  const { authroles } = principalOf(message);
  return { by: formatPrincipal(message), ...(authroles && { roles: authroles.split(',') }) };
}

/** Formats a caller for people, such as `customer:ada as organiser`. */
export function describeAttribution({ by, roles = [] }: Attribution): string {
  return describePrincipal(by) + (roles.length > 0 ? ` as ${roles.join(', ')}` : '');
}

/**
 * Formats a principal or an id for people. A name that is no id is stored escaped, as `_.ada.40example.2Eorg`, and is shown
 * as it was given, unless it has a character that could break a line or control a terminal.
 */
export function describePrincipal(by: string): string {
  const name = by.replace(/[^:]+$/, readableId);
  return /[\p{C}\p{Zl}\p{Zp}]/u.test(name) ? by : name;
}
