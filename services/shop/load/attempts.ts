/** A client's record of an order that it tried to place. */
export interface Attempt {
  orderId: string;
  /** The times of the first request and of the 202, in epoch ms. */
  at: number;
  acknowledgedAt?: number;
  /** How often the request was sent until it got this answer. */
  tries?: number | undefined;
  /** `unknown`: the client gave up without a final answer; `refused`: the platform rejected the order. */
  outcome: 'waiting' | 'acknowledged' | 'refused' | 'unknown';
}

/** The orders of a run that the stores hold. */
export interface StoredOrders {
  /** How often each order was placed. */
  placed: Map<string, number>;
  /** How often each order was charged. */
  charged: Map<string, number>;
}

/** Serialises stored orders for `decodeStoredOrders` in another process. */
export function encodeStoredOrders({ placed, charged }: StoredOrders): string {
  return JSON.stringify({ placed: [...placed], charged: [...charged] });
}

export function decodeStoredOrders(text: string): StoredOrders {
  const { placed, charged } = JSON.parse(text) as Record<keyof StoredOrders, [string, number][]>;
  return { placed: new Map(placed), charged: new Map(charged) };
}

/** Compares the orders that clients attempted with those that the stores hold, like Jepsen's `total-queue` checker. */
export interface AttemptCounts {
  attempted: number;
  acknowledged: number;
  refused: number;
  unknown: number;
  /** The number of orders that were acknowledged, but are not stored. */
  lost: number;
  /** The number of orders that are stored, but were never attempted. */
  unexpected: number;
  /** How often orders were placed or charged again. */
  twice: number;
  /** The number of orders that are stored although their client never learned the outcome. */
  found: number;
}

export function countAttempts(attempts: readonly Attempt[], { placed, charged }: StoredOrders): AttemptCounts {
  const known = new Map(attempts.map((each) => [each.orderId, each]));
  const those = (outcome: Attempt['outcome']) => attempts.filter((each) => each.outcome === outcome);
  const there = ({ orderId }: Attempt) => placed.has(orderId);
  return {
    attempted: attempts.length,
    acknowledged: those('acknowledged').length,
    refused: those('refused').length,
    unknown: those('unknown').length,
    lost: those('acknowledged').filter((each) => !there(each)).length,
    unexpected: [...placed.keys()].filter((id) => !known.has(id) || known.get(id)?.outcome === 'refused').length,
    twice: countRepeats(placed) + countRepeats(charged),
    found: those('unknown').filter(there).length,
  };
}

function countRepeats(times: Map<string, number>): number {
  return [...times.values()].reduce((sum, each) => sum + Math.max(0, each - 1), 0);
}
