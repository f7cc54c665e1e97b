/** What a customer has been told and finds in the end, and what `recover` has said. */
export interface Evidence {
  /** One entry for each idempotency key. */
  requests: {
    /** The order id in the first 202, and when that response arrived, in epoch milliseconds. */
    orderId: string;
    acknowledgedAt: number;
    productId: string;
    /** The order id in the response to each retry. */
    retried: string[];
  }[];
  /** The orders that a list or a notification has ever shown as confirmed. */
  toldConfirmed: Set<string>;
  /** The status of each order in the customer's list at the end. */
  listed: Map<string, string>;
  scarce: { productId: string; received: number; sold: number };
  /** The orders that `recover` has named as lost. */
  namedLost: Set<string>;
  /** The time after which, according to `recover`, orders may be lost without a trace; Infinity if none can be. */
  knownUntil: number;
}

/**
 * Returns the acknowledged orders that `recover` has reported as lost: by id, or, if they left no trace, because they
 * were acknowledged after `knownUntil`.
 */
export function findLost({ requests, listed, namedLost, knownUntil }: Evidence): string[] {
  return requests
    .filter(({ orderId, acknowledgedAt: at }) => namedLost.has(orderId) || (!listed.has(orderId) && at >= knownUntil))
    .map(({ orderId }) => orderId);
}

/** Returns a sentence for each guarantee to the customer that was violated. */
export function judge(evidence: Evidence): string[] {
  const lost = new Set(findLost(evidence));
  return [...judgeRequests(evidence, lost), ...judgeOrders(evidence, lost), ...judgeUnits(evidence)];
}

/** Checks that each idempotency key has led to one order. If that order was lost, a retry may have placed one more. */
function judgeRequests({ requests, listed }: Evidence, lost: Set<string>): string[] {
  return requests.flatMap(({ orderId, retried }) => {
    const live = [...new Set([orderId, ...retried])].filter((id) => !lost.has(id));
    return [
      ...live.filter((id) => !listed.has(id)).map((id) => `The order ${id} was acknowledged, and is gone unreported.`),
      ...(live.length > 1 ? [`One key has ordered ${live.length} times: ${live.join(', ')}.`] : []),
    ];
  });
}

function judgeOrders({ requests, listed, toldConfirmed, namedLost }: Evidence, lost: Set<string>): string[] {
  const answered = new Set(requests.flatMap(({ orderId, retried }) => [orderId, ...retried]));
  return [
    ...[...toldConfirmed]
      .filter((id) => listed.get(id) !== 'confirmed')
      .map((id) => `The order ${id} was shown as confirmed, and is ${listed.get(id) ?? 'gone'}.`),
    ...[...listed].flatMap(([id, status]) => {
      if (lost.has(id) || namedLost.has(id))
        return status === 'cancelled' ? [] : [`The order ${id} was reported as lost, and is ${status}.`];
      return answered.has(id) ? [] : [`The order ${id} exists, though its key was answered with another.`];
    }),
  ];
}

function judgeUnits({ requests, toldConfirmed, scarce: { productId, received, sold } }: Evidence): string[] {
  const promised = requests
    .filter((request) => request.productId === productId)
    .flatMap(({ orderId, retried }) => [...new Set([orderId, ...retried])])
    .filter((id) => toldConfirmed.has(id)).length;
  return promised > received || promised !== sold
    ? [`Of ${received} units, customers were promised ${promised}, and inventory counts ${sold} as sold.`]
    : [];
}
