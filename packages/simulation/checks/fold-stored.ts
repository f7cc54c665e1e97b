import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** Folds the stored events of one aggregate. The result is undefined if `evolve` fails, as it may on sealed fields. */
export function foldStored({ contract, rules }: Aggregate, events: Envelope[]) {
  const decoder = new Decoder(Object.values(contract.events));
  try {
    return fold(
      foldOf(rules),
      events.map((event) => decoder.decode(event)),
    );
  } catch {
    return undefined;
  }
}
