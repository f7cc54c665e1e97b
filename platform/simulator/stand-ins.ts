import type { Part } from '@tradewind/core/parts/part.ts';

/** What a test gives in the place of a part's value: a function for a question, and the members that it needs of anything else. */
export type StandIn<Value> = Value extends (...given: never[]) => unknown ? Value : Partial<Value>;

export type StandIns = ReadonlyMap<Part, unknown>;

export function withStandIn(standIns: StandIns, part: Part, standIn: unknown): StandIns {
  return new Map(standIns).set(part, standIn);
}
