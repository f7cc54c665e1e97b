import type { RouteRequest } from 'tradewind';

type Caller = RouteRequest['caller'];

/** Whether the caller is an operator or another service. */
export function isStaff({ roles }: Caller): boolean {
  return roles.includes('operator') || roles.includes('service');
}

export function maySee(caller: Caller, { customerId }: { customerId: string }): boolean {
  return isStaff(caller) || caller.id === customerId;
}
