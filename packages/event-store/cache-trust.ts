/**
 * Once this share of cached states is stale, each is checked against the store before use. Deciding on a stale state
 * costs three extra round trips, and a check costs one.
 */
const CHECK_FROM_SHARE = 1 / 4;
/** The smoothing factor of the moving average of how often cached states are stale. */
const NEWEST_WEIGHT = 0.05;

/**
 * Decides whether cached states are used as they are, or compared with the store first. In a single process they are
 * always current. Where replicas take turns with the commands of a stream, each second state is stale.
 */
export class CacheTrust {
  #staleShare = 0;

  get isTrusted(): boolean {
    return this.#staleShare < CHECK_FROM_SHARE;
  }

  /**
   * Records whether a cached state was stale. A state that is used unchecked counts as current; if it was stale, the
   * conflict leads to a check that records that.
   */
  observe(isStale: boolean): void {
    this.#staleShare += NEWEST_WEIGHT * (Number(isStale) - this.#staleShare);
  }
}
