/** A broken invariant. */
export interface Breach {
  /** Name of the invariant: one of the ledger's, or one of the simulation's own. */
  invariant: string;
  /** What must be true, in a sentence, unless `INVARIANTS` has that. */
  says?: string;
  /** The key, stream or request that is wrong. */
  subject: string;
  detail: string;
  /** It was found by a check that may count on the set-up and the visits, so that a smaller plan may break it for lack of them. */
  needsWorkload?: true;
}
