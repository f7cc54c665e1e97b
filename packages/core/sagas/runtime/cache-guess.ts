import type { Aggregates, VersionedState } from '@tradewind/event-store/aggregates.ts';

/**
 * Saves the read before a decision, where the state is most likely known: a saga that begins has none, and one that gets
 * a message from the log was last changed by this process. The append's version check catches a wrong guess.
 * @returns undefined if the store must be read
 */
export function guessState<State, Event>(
  states: Aggregates<State, Event>,
  stream: string,
  { begins, inbox, isJustRead }: { begins?: boolean; inbox?: object | undefined; isJustRead?: boolean },
): Promise<VersionedState<State>> | undefined {
  const known = states.cachedOrInitial(stream);
  if (isJustRead) return Promise.resolve(known);
  // A start of a known saga is refused without an append, and only the store knows whether that saga has expired.
  if (begins) return known.version === 0 ? Promise.resolve(known) : undefined;
  return inbox && known.version > 0 ? states.loadOne(stream) : undefined;
}
