/** What the ledger found. `tradewind ledger check --json` prints it. */
export interface CheckResult {
  /** No invariant is broken. What is in flight was not checked. */
  holds: boolean;
  /** The most that any one invariant could not check yet; 0 when everything has settled. */
  inFlight: number;
  invariants: InvariantResult[];
  orders: Record<'placed' | 'confirmed' | 'cancelled' | 'inFlight' | 'parked', number> & {
    cancelledBecause: Partial<Record<string, number>>;
  };
  /** By consumer group. Their orders are in flight until an operator redrives the records. */
  parkedRecords: { group: string; orders: number; records: number }[];
  /** Records of the log that repeat an event. */
  duplicatesDelivered: number;
}

export interface InvariantResult {
  name: string;
  says: string;
  kind: 'always' | 'settled';
  holds: boolean;
  /** How many of `of` were checked. */
  judged: number;
  of: string;
  inFlight: number;
  /** The count of all, and the first ten with their stream or order id. */
  breaches: { count: number; first: { subject: string; detail: string }[] };
}

/** 0 all invariants hold, 1 a breach, 3 something is still in flight. */
export function exitCode({ holds, inFlight }: CheckResult): 0 | 1 | 3 {
  if (!holds) return 1;
  return inFlight > 0 ? 3 : 0;
}
