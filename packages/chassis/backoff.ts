/**
 * Returns a delay that doubles with each failure, up to a cap.
 * @param doublings how often the first delay has doubled; 0 gives `firstMs`.
 */
export function backoffMs(doublings: number, firstMs: number, maxMs = Infinity): number {
  // The exponent is limited, since 0 times Infinity is not a number.
  return Math.min(firstMs * 2 ** Math.min(doublings, 52), maxMs);
}
