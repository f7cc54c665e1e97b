import { findOpaque } from './isolation.ts';
import { encodeState } from './snapshot.ts';

/** The parts of an aggregate's definition that a warning can be about. */
interface AggregateRules {
  name: string;
  snapshots?: string;
}

/** Names what a state holds that keeps its aggregate from having snapshots, or from being cached. */
export function describeUnstorable({ name, snapshots }: AggregateRules, state: unknown): string | undefined {
  const encoded = snapshots !== undefined || findOpaque(state) ? encodeState(state) : undefined;
  if (encoded?.type !== 'unstorable') return undefined;
  return `the aggregate ${name} has ${encoded.what}, which cannot be stored, so its state is folded from all of its events: use plain objects, lists, Sets, Maps and Dates`;
}
