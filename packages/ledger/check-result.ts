/** What the ledger found. `tradewind ledger check --json` prints it, with the fields that the system's audits add. */
export interface CheckResult {
  /** No invariant is broken. What is in flight was not checked. */
  holds: boolean;
  /** The most that any one invariant could not check yet; 0 when everything has settled. */
  inFlight: number;
  /** First those that hold always, then those that hold once something has settled. */
  invariants: InvariantResult[];
  /** By consumer group. Their keys are in flight until an operator redrives the records. */
  parkedRecords: { group: string; keys: number; records: number }[];
  /** Records of the log that repeat an event. */
  duplicatesDelivered: number;
  /** The lines of the report between the invariants and the conclusion. */
  summary: string[];
}

export interface InvariantResult {
  name: string;
  /** What must be true, in a sentence. */
  says: string;
  /** `always`: at any time. `settled`: once the work on a thing has ended; until then the thing is in flight. */
  kind: 'always' | 'settled';
  holds: boolean;
  /** How many of `of` were checked: `500 customers`. */
  judged: number;
  of: string;
  inFlight: number;
  /** How many were not checked since their saga waits for a time or an outside event. They are not in flight. */
  waiting?: number;
  /** The count of all, and the first ten with their stream, key or id. */
  breaches: { count: number; first: { subject: string; detail: string }[] };
}

/** 0 all invariants hold, 1 a breach, 3 something is still in flight. */
export function exitCode({ holds, inFlight }: CheckResult): 0 | 1 | 3 {
  if (!holds) return 1;
  return inFlight > 0 ? 3 : 0;
}
