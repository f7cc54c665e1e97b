/** The data that a strategy gets about a replica that may take the request. */
export interface Candidate {
  id: string;
  /** The replica's share of the traffic relative to the others'; above 0. */
  weight: number;
  /** The number of requests that the replica has not answered yet. */
  inFlight: number;
}

/**
 * Chooses one of the candidates, of which there is at least one.
 * @param key the client, for strategies that use it
 * @param again whether this is a retry, whose first attempt already had its turn
 */
export type Strategy = (candidates: readonly [Candidate, ...Candidate[]], key: string, again?: boolean) => Candidate;

export const strategyNames = ['round-robin', 'least-connections', 'ip-hash'] as const;
export type StrategyName = (typeof strategyNames)[number];
