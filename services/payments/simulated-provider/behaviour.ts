const behaviours = ['declined', 'slow', 'late', 'twice', 'unavailable', 'refund-fails'] as const;

/**
 * What the simulated provider does, by payment method. Anything may follow the name (`card-late-42`).
 * - `card-ok` and any other: takes the money
 * - `card-declined`: declines
 * - `card-slow`: answers slowly
 * - `card-late`: takes the money, answers after the caller's timeout, then sends a callback. It pays a refund
 *   of a confirmed order as late
 * - `card-twice`: sends its callback twice
 * - `card-unavailable`: refuses the first calls
 * - `card-refund-fails`: refuses the refund until someone allows it (`allowRefund`)
 */
export type SimulatedBehaviour = (typeof behaviours)[number] | 'ok';

export function behaviourOf(paymentMethod: string): SimulatedBehaviour {
  return behaviours.find((each) => paymentMethod.startsWith(`card-${each}`)) ?? 'ok';
}
