/**
 * The result of a ledger check. `tradewind ledger check --json` prints it, with the fields that the system's audits
 * add.
 */
export interface CheckResult {
  /** Whether no invariant is broken. Work in flight was not checked. */
  holds: boolean;
  /** The largest number of items that any one invariant could not check yet; 0 when everything has settled. */
  inFlight: number;
  /** The result of each invariant: first those that always hold, then those that hold once work has settled. */
  invariants: InvariantResult[];
  /** The parked records of each consumer group. Their keys count as in flight until a person redrives the records. */
  parkedRecords: { group: string; keys: number; records: number }[];
  /** The number of log records that repeat an event. */
  duplicatesDelivered: number;
  /** The lines of the report between the invariants and the conclusion. */
  summary: string[];
  /** The number of breaches that a person has acknowledged, if there are any. They break no invariant. */
  acknowledgedBreaches?: number;
  /** The steps that operators have ended by hand, and the dead letters that they have archived, if there are any. */
  byHand?: { count: number; latest: HandAction[] };
  /** The external services, whose stores are not read, and how many invariants over them were left out, and why. */
  unchecked?: { services: string[]; invariants: number; reasons: string[] };
  /** Why keys that do not hold count as in flight: an external service may still publish what they lack. */
  notCaughtUp?: string[];
  /** The services that run without being in the checked system, and the other system files that processes run. */
  alsoRunning?: { services: string[]; files: string[] };
  /** Whether the check read all data or continued from an earlier check. It is set only with a state file. */
  reading?: Reading;
}

export interface HandAction {
  /** The id of the saga, or the correlation id of the dead letter. */
  subject: string;
  /** Completes "The operator has …", such as `skipped void`. */
  what: string;
  by: string;
  reason: string;
  /** The time in RFC 3339 format. */
  at: string;
}

export type Reading =
  | { kind: 'full'; why: string }
  /** `since` is when the check before began, and `lastFull` when the last full one did, in RFC 3339 format. */
  | { kind: 'continued'; since: string; lastFull: string };

export interface InvariantResult {
  name: string;
  /** The invariant, as a sentence. */
  says: string;
  /**
   * When the invariant must hold. `always`: at any time. `settled`: once the work on an item has ended; until then it
   * is in flight.
   */
  kind: 'always' | 'settled';
  holds: boolean;
  /** The number of items checked, which `of` names, as in `500 customers`. */
  judged: number;
  of: string;
  inFlight: number;
  /**
   * The number of items that were not checked because their saga waits for a time or an external event. They are not in
   * flight.
   */
  waiting?: number;
  /** Why the verdict does not rest on all events. */
  caveat?: string;
  /**
   * The number of breaches, and the first ten with their stream, key or id. Those that are acknowledged are counted
   * apart.
   */
  breaches: { count: number; first: { subject: string; detail: string }[]; acknowledged?: number };
}

/** Returns the exit code: 0 if all invariants hold, 1 for a breach, 3 if something is still in flight. */
export function exitCode(result: CheckResult): 0 | 1 | 3 {
  return ({ holds: 0, broken: 1, 'holds so far': 3 } as const)[verdictOf(result)];
}

export type Verdict = 'holds' | 'holds so far' | 'broken';

/** Returns the verdict on the whole ledger or on one invariant. */
export function verdictOf({ holds, inFlight }: Pick<CheckResult, 'holds' | 'inFlight'>): Verdict {
  if (!holds) return 'broken';
  return inFlight > 0 ? 'holds so far' : 'holds';
}
