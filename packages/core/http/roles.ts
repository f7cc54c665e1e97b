import { LISTENER_ROLE, type DeclaredCallers } from '@tradewind/chassis/auth/claims.ts';
import { ROLE_NAME } from '@tradewind/chassis/http/caller.ts';
import type { Role, Route } from '@tradewind/chassis/http/route.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';

export const BUILT_IN_ROLES: readonly string[] = [
  'anonymous',
  'customer',
  'operator',
  'listener',
  'service',
] satisfies Role[];

/**
 * Checks the roles that a system declares, and that its routes name no others.
 * @throws CodedError `declaration-invalid`
 */
export function checkRoles(
  system: string,
  own: readonly string[],
  routes: readonly Pick<Route, 'path' | 'roles'>[],
): void {
  if (!Array.isArray(own) || own.some((role: unknown) => typeof role !== 'string' || !ROLE_NAME.test(role)))
    refuseDeclaration(`the roles of ${system} must be a list of names, each of up to 64 letters, digits and _ . : / -`);
  const taken = own.find((role: string) => BUILT_IN_ROLES.includes(role));
  if (taken) refuseDeclaration(`every system has the role ${taken}: leave it out of the roles of ${system}`);
  for (const { path, roles } of routes) {
    const unknown = roles.find((role) => !BUILT_IN_ROLES.includes(role) && !own.includes(role));
    if (unknown === undefined) continue;
    const known = ['customer', 'operator', ...own].join(', ');
    refuseDeclaration(`${path} has the role ${unknown}, and there are ${known}: add it to the roles of ${system}`);
  }
}

/** @throws CodedError `declaration-invalid` if a system with tenants lacks a `platformRole`, or if that is no role of its own. */
export function checkPlatformRole(system: string, { platformRole: role, roles = [], tenants }: DeclaredCallers): void {
  if (role === undefined && tenants)
    refuseAndGoOn(
      `${system} has tenants, so it needs a platformRole: first give that role to the operators and listeners who reach all tenants`,
    );
  if (role === undefined) return;
  if (typeof role !== 'string' || !ROLE_NAME.test(role))
    refuseDeclaration(`the platformRole of ${system} must be a name of up to 64 letters, digits and _ . : / -`);
  if ([BUILT_IN_ROLES, LISTENER_ROLE, roles].flat().includes(role))
    refuseDeclaration(`users of one tenant have the role ${role}, so it cannot be the platformRole of ${system}`);
}
