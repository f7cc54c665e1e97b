import { behaviourOf } from '@tradewind/messages/behaviour.ts';
import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { conversionsIn, isConvertedBy } from '@tradewind/messages/conversions.ts';
import { findOpaque } from './isolation.ts';
import { encodeState } from './snapshot.ts';

/** The parts of an aggregate's definition that a warning can be about. */
interface AggregateRules {
  name: string;
  initial: unknown;
  evolve: object;
  snapshots?: string;
}

/** Lists what the author of an aggregate must be told at the start. */
export function warningsOf(contract: Contract, rules: AggregateRules): string[] {
  return [describeUnstorable(rules, rules.initial) ?? [], describeConverted(contract, rules)].flat();
}

/** Names what a state holds that keeps its aggregate from having snapshots, or from being cached. */
export function describeUnstorable({ name, snapshots }: AggregateRules, state: unknown): string | undefined {
  const encoded = snapshots !== undefined || findOpaque(state) ? encodeState(state) : undefined;
  if (encoded?.type !== 'unstorable') return undefined;
  return `the aggregate ${name} has ${encoded.what}, which cannot be stored, so its state is folded from all of its events: use plain objects, lists, Sets, Maps and Dates`;
}

/** A conversion that no command has runs when its event is made, so a value that returns from the state meets it again. */
function describeConverted({ events }: Contract, { name, evolve }: AggregateRules): string[] {
  const evolved = Object.values(events).filter(({ type }) => Object.hasOwn(evolve, type));
  return evolved.flatMap((event) => {
    const { schema, passed = [] } = event.definition;
    const late = conversionsIn(schema).find(
      (each) => !isConvertedBy(each, passed) && !behaviourOf(each.convert).isIdempotent,
    );
    if (!late) return [];
    return `${nameOf(event)} converts ${late.field || 'its data'} each time that the aggregate ${name} makes it, also a value from the state that is converted already: move the conversion to the command`;
  });
}
