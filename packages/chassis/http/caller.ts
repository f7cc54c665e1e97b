import type { Principal } from '@tradewind/messages/envelope.ts';
import { id } from '@tradewind/messages/id.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import { bearerChallenge } from './bearer-challenge.ts';
import { Problem } from './problem.ts';
import type { Caller, Route } from './route.ts';

/**
 * Returns the value of `x-caller`: `customer:ID`, `operator:NAME`, `listener:NAME` or `service:NAME`; undefined for an
 * anonymous caller.
 */
export function encodeCaller(caller: Caller): string | undefined {
  switch (caller.role) {
    case 'anonymous':
      return undefined;
    case 'customer':
      return `customer:${caller.customerId}`;
    case 'operator':
    case 'listener':
    case 'service':
      return `${caller.role}:${caller.name}`;
  }
}

/** Converts a request's caller into the principal that is recorded on the events that the request causes. */
export function toPrincipal(caller: Caller): Principal {
  switch (caller.role) {
    case 'anonymous':
      return { authtype: 'unauthenticated' };
    case 'customer':
      return { authtype: 'app_user', authid: caller.customerId };
    case 'operator':
      return { authtype: 'user', authid: caller.actor ?? caller.name };
    case 'listener':
    case 'service':
      return { authtype: 'service_account', authid: caller.name };
  }
}

/** Formats a caller as the audit trail names them, such as `operator:olga`. */
export function formatCaller(caller: Caller): string {
  return formatPrincipal(toPrincipal(caller));
}

/**
 * Parses the caller from the `x-caller` header, which the gateway or another service sent.
 * @param actor the header `x-caller-actor`. It counts only beside an operator's `x-caller`.
 * @throws Problem `token-invalid` if the header is malformed
 */
export function decodeCaller(header: string | undefined, actor?: string): Caller {
  if (header === undefined) return { role: 'anonymous' };
  const [role, name = ''] = splitAtColon(header);
  if (id.safeParse(name).success) {
    if (role === 'customer') return { role, customerId: name };
    if (role === 'operator') return toOperator(name, actor);
    if (role === 'listener' || role === 'service') return { role, name };
  }
  throw new Problem('token-invalid', 'The header x-caller is malformed.');
}

/**
 * Checks that the caller has one of the route's roles.
 * @throws Problem `token-missing` · `forbidden`
 */
export function authorize(caller: Caller, route: Pick<Route, 'roles'>): void {
  if (route.roles.length === 0 || caller.role === 'service' || route.roles.includes(caller.role)) return;
  if (caller.role === 'anonymous') throw new Problem('token-missing', 'This needs a bearer token.');
  const description = `The role ${caller.role} may not do this.`;
  const challenge = bearerChallenge({ error: 'insufficient_scope', description, scope: route.roles });
  throw new Problem('forbidden', description, { headers: { 'www-authenticate': challenge } });
}

function toOperator(name: string, actor: string | undefined): Caller {
  return actor !== undefined && id.safeParse(actor).success
    ? { role: 'operator', name, actor }
    : { role: 'operator', name };
}

function splitAtColon(header: string): [string, string | undefined] {
  const colon = header.indexOf(':');
  return colon < 0 ? [header, undefined] : [header.slice(0, colon), header.slice(colon + 1)];
}
