/** Counts the answers of one replica. */
export interface Tally {
  answers: number;
  /** Answers that were server errors, whatever their cause. */
  errors: number;
}

/**
 * The evidence against one replica. An error is the replica's own if another replica then answered the same request
 * without one. A request that fails everywhere, or a database that is down for all, therefore counts against no replica.
 */
export interface Suspicion {
  ownErrors: number;
  /** The tally of each replica, by origin, when the first of `ownErrors` occurred. Only later answers are compared. */
  since: ReadonlyMap<string, Tally>;
}

interface Counted {
  origin: string;
  tally: Tally;
}

/** Evidence is dropped after this many answers of the suspect, so that old successes do not hide new errors. */
const WINDOW = 200;
/** An outlier fails at least this many times as often as a peer. */
const FAR_MORE = 3;
/** The significance threshold of the G-test. Two equal replicas exceed it in about two of a billion comparisons. */
const SIGNIFICANT = 36;

export const noAnswers: Tally = { answers: 0, errors: 0 };

/** Adds an error to the evidence against `suspect`: one on a request that another replica then answered. */
export function addOwnError(suspicion: Suspicion | undefined, suspect: Counted, all: readonly Counted[]): Suspicion {
  if (suspicion && evidence(suspicion, suspect).answers < WINDOW)
    return { ...suspicion, ownErrors: suspicion.ownErrors + 1 };
  return { ownErrors: 1, since: new Map(all.map(({ origin, tally }) => [origin, tally])) };
}

/** Whether the suspect's own errors are far more frequent than all errors of some peer, beyond what chance explains. */
export function isOutlier(suspicion: Suspicion, suspect: Counted, peers: readonly Counted[]): boolean {
  const own = evidence(suspicion, suspect);
  return peers.some((peer) => {
    const other = tallySince(suspicion, peer);
    return other.answers > 0 && errorRate(own) >= FAR_MORE * errorRate(other) && gStatistic(own, other) > SIGNIFICANT;
  });
}

/**
 * Tallies the suspect's successes and the errors that are proven to be its own. Its other errors are left out, since
 * their requests may still be in flight at another replica.
 */
function evidence(suspicion: Suspicion, suspect: Counted): Tally {
  const { answers, errors } = tallySince(suspicion, suspect);
  return { answers: answers - errors + suspicion.ownErrors, errors: suspicion.ownErrors };
}

function tallySince({ since }: Suspicion, { origin, tally }: Counted): Tally {
  const before = since.get(origin) ?? noAnswers;
  return { answers: tally.answers - before.answers, errors: tally.errors - before.errors };
}

function errorRate({ answers, errors }: Tally): number {
  return errors / answers;
}

/** Returns the G-test's measure of how much better two error rates explain two tallies than one shared rate does. */
function gStatistic(one: Tally, other: Tally): number {
  const both = { answers: one.answers + other.answers, errors: one.errors + other.errors };
  return 2 * (logLikelihood(one) + logLikelihood(other) - logLikelihood(both));
}

function logLikelihood({ answers, errors }: Tally): number {
  const term = (count: number) => (count > 0 ? count * Math.log(count / answers) : 0);
  return term(errors) + term(answers - errors);
}
