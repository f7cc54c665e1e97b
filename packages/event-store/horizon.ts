import { Refusal } from '@tradewind/messages/decider.ts';
import { TypedLevels } from './levels/typed.ts';
import type { EventStore } from './port.ts';

/** How far retention has come in a service. It is stored before anything is deleted. */
export interface Horizon {
  /** Events and receipts from before this time, in epoch milliseconds, may be gone. */
  before: number;
  /** Each event that the log has dropped has this position in the store, or a lower one. */
  position: number;
  /** The offset at which each partition of the service's topic was cut. */
  firsts: number[];
  /** The span of the dates of dropped records that a wrong clock had dated later than `before`. */
  misdated?: { from: number; to: number } | undefined;
}

export const horizonLevel = new TypedLevels<Horizon>('horizon', { before: 0, position: 0, firsts: [] });

/** Returns the refusal of anything that names a saga or an aggregate which has expired. */
export function refuseExpired(): never {
  throw new Refusal('id-expired', 'What had this id has expired, and the id cannot be used again.');
}

/** Returns the time from which an empty partition would have its events, or Infinity unless our retention has emptied it. */
export async function findEmptiedUntil(
  store: Pick<EventStore, 'findLevels'>,
  { partition, first }: { partition: number; first: number },
): Promise<number> {
  const { firsts, before } = (await horizonLevel.read(store)).data;
  return first > 0 && first <= (firsts[partition] ?? 0) ? before : Infinity;
}
