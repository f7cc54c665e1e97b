/** What is known after a round of copying. */
export interface RoundOutcome {
  tookMs: number;
  /** What else stands in the way of a pause now, if anything. */
  obstacle: string | undefined;
  /** The number of rounds in a row before this one after which a pause would have failed. */
  setbacks: number;
}

export type NextStep = { type: 'pause' } | { type: 'copy' } | { type: 'give-up'; reason: string };

const MAX_SETBACKS = 20;
/** A round may take this share of the pause. The rest is for stopping the services, and for the queues. */
const SHARE_OF_ROUND = 0.5;

/** Decides whether to pause the writes. The round in the pause is expected to take as long as the one before it. */
export function decideNext({ tookMs, obstacle, setbacks }: RoundOutcome, maxPauseMs: number): NextStep {
  const isQuick = tookMs <= SHARE_OF_ROUND * maxPauseMs;
  if (isQuick && obstacle === undefined) return { type: 'pause' };
  if (setbacks + 1 < MAX_SETBACKS) return { type: 'copy' };
  const slow = `a round of copying still takes ${formatSeconds(tookMs)}, which does not fit into a pause of ${formatSeconds(maxPauseMs)}: move when less is written and no transaction stays open for long, or raise --max-pause`;
  return { type: 'give-up', reason: obstacle ?? slow };
}

export function formatSeconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
