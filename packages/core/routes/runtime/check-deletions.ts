import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { isAggregate } from '../../aggregates/aggregate.ts';
import type { Part } from '../../parts/part.ts';
import type { OwnRoute } from '../own-route-types.ts';
import { isOwnRoute } from '../own-route.ts';

/**
 * Refuses a `PUT` to an aggregate that a `DELETE` of the same path changes, unless the aggregate says when it is gone.
 * `If-Match: *` would bring it back otherwise, and `If-None-Match: *` could not create it anew.
 * @throws CodedError `declaration-invalid`
 */
export function checkDeletions({ method, path, write, uses, conditional }: OwnRoute, parts: readonly Part[]): void {
  if (method !== 'PUT' || !write || conditional === false) return;
  const deleting = parts.filter(isOwnRoute).find(({ route }) => route.method === 'DELETE' && route.path === path);
  const unsaid = uses.filter(isAggregate).find((each) => !each.rules.gone && deleting?.route.uses.includes(each));
  if (unsaid)
    refuseAndGoOn(
      `${path} has a PUT and a DELETE, so the aggregate ${unsaid.name} must say when it is deleted: give it gone: (state) => …`,
    );
}
