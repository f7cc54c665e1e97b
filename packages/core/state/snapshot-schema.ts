import type { Contract } from '@tradewind/messages/contract.ts';
import { digestOf, ingredientOfOption, ingredientsOfHandlers } from '../parts/code/derivation.ts';
import { storedNameOf } from '../parts/stored-names.ts';
import type { AggregateRules } from './fold.ts';
import { encodeState } from './snapshot.ts';

/**
 * Names an aggregate's snapshots. The name has a digest of `initial`, `evolve` and the upcasters of the evolved events, so a
 * snapshot that other code has made is never read.
 */
export function snapshotSchemaOf(rules: AggregateRules, { events }: Contract): string {
  const name = `exact:${storedNameOf(rules)}:${rules.snapshots ?? ''}`;
  if (rules.snapshots === undefined) return name;
  const handlers = Object.values(events).flatMap((event) => {
    const handle = rules.evolve[event.type];
    return handle ? { event, handle } : [];
  });
  const initial = ingredientOfOption('initial', encodeState(rules.initial));
  return `${name}:${digestOf([initial, ...ingredientsOfHandlers(handlers)])}`;
}
