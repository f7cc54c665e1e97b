import type { LedgerObservation } from './ledger-sources.ts';

/**
 * Something that must be true of the whole platform. `always`: at any time, since it is about sums within one store or
 * about committed data. `settled`: for each order whose saga has ended; the others are in flight.
 */
export interface Invariant {
  name: string;
  /** What must be true, in a sentence that the result shows. */
  says: string;
  kind: 'always' | 'settled';
  on: Handlers;
  /** Called once, after the last observation. */
  findings(): Findings;
}

export type Handlers = {
  [Type in LedgerObservation['type']]?: (seen: Extract<LedgerObservation, { type: Type }>) => void;
};

export interface Findings {
  breaches: Breaches;
  /** How many things were checked, and what they are: `500 customers`. */
  judged: number;
  of: string;
  /** How many could not be checked, since they are still in flight. */
  inFlight: number;
}

const KEPT = 10;

/** Counts breaches, and keeps the details of the first few. */
export class Breaches {
  readonly first: { subject: string; detail: string }[] = [];
  count = 0;

  /** @param subject stream or order id. */
  add(subject: string, detail: string): void {
    this.count += 1;
    if (this.first.length < KEPT) this.first.push({ subject, detail });
  }
}
