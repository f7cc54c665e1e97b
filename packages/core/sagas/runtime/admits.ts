import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';

/**
 * Whether a saga takes an input. One that has expired refuses a request, and ignores a late message.
 * @param check is given for a request, and throws to refuse it
 */
export function admits<State>({ state, hasExpired }: VersionedState<State>, check?: (state: State) => void): boolean {
  if (hasExpired && check) refuseExpired();
  check?.(state);
  return !hasExpired;
}
