/** A broken invariant. */
export interface Breach {
  /** The name of the invariant: one of the ledger's, or one of the simulation's own. */
  invariant: string;
  /** The invariant as a sentence, unless `INVARIANTS` already has one. */
  says?: string;
  /** The key, stream or request that is wrong. */
  subject: string;
  detail: string;
  /**
   * Set if the check may depend on the set-up and the visits, so that a shrunk plan could fail it just by omitting
   * them.
   */
  needsWorkload?: true;
  /**
   * Set if the breach is an untrue response to a client. It is excused if a restore has lost that response's commit.
   */
  ofAnswer?: true;
}

/** Adds a breach to a list, unless that has one of the same invariant and subject. */
export function reportOnce(breaches: Breach[], breach: Breach): void {
  if (!breaches.some(({ invariant, subject }) => invariant === breach.invariant && subject === breach.subject))
    breaches.push(breach);
}
