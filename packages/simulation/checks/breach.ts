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
  /** Set if it says that an answer to a client was untrue. A restore that has lost the answer's commit excuses that. */
  ofAnswer?: true;
}
