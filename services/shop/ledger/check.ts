import type { LedgerSources, LedgerObservation } from './ledger-sources.ts';
import { gather } from './gather.ts';
import { OrderEffects } from './order-effects.ts';
import type { Handlers, Invariant } from './invariant.ts';
import { acknowledged } from './invariants/acknowledged.ts';
import { ProviderBookAgrees } from './invariants/provider-book.ts';
import { cancelled } from './invariants/cancelled.ts';
import { confirmed } from './invariants/confirmed.ts';
import { CreditAddsUp } from './invariants/credit.ts';
import { gapFree } from './invariants/gap-free.ts';
import { LogHoldsEvents } from './invariants/log-holds-events.ts';
import { EffectsHaveOrders } from './invariants/effects-have-orders.ts';
import { NotificationsMatch } from './invariants/notifications.ts';
import { OrderHistoryMatches } from './invariants/order-history.ts';
import { payments } from './invariants/payments.ts';
import { ReservationsMatch } from './invariants/reservations.ts';
import { sagas } from './invariants/sagas.ts';
import { stock } from './invariants/stock.ts';
import { LedgerOrders } from './orders.ts';
import { countOrders } from './order-counts.ts';
import { ParkedCounter } from './parked.ts';
import { ProductUnits } from './product-units.ts';
import { ReadStart } from './read-start.ts';
import { Streams } from './streams.ts';
import type { InvariantResult, CheckResult } from '@tradewind/ledger/check-result.ts';

/**
 * Reads the whole platform once and checks every invariant. Needs about 1 KB of memory per order.
 * @param options.now epoch milliseconds at which the reading begins; Infinity when nothing runs any more.
 * @throws what a source throws when it does not answer.
 */
export async function check(sources: LedgerSources, options: { now: number }): Promise<CheckResult> {
  const orders = new LedgerOrders();
  const streams = new Streams();
  const effects = new OrderEffects(orders);
  const products = new ProductUnits();
  const parked = new ParkedCounter();
  const read = new ReadStart(options.now);
  const log = new LogHoldsEvents(streams, read);
  const invariants: Invariant[] = [
    gapFree(streams),
    log,
    acknowledged(orders),
    new EffectsHaveOrders(orders, read),
    new CreditAddsUp(),
    stock(products),
    new ReservationsMatch(products),
    sagas(orders),
    confirmed(orders, effects),
    cancelled(orders, effects),
    payments(orders, effects),
    new ProviderBookAgrees(orders, effects),
    new OrderHistoryMatches(orders),
    new NotificationsMatch(orders),
  ];
  const observe = createDispatcher([
    orders.on,
    streams.on,
    effects.on,
    products.on,
    parked.on,
    ...invariants.map((each) => each.on),
  ]);
  for await (const seen of gather(sources)) observe(seen);
  const results = invariants.map(toInvariantResult);
  return {
    holds: results.every((each) => each.holds),
    inFlight: Math.max(...results.map((each) => each.inFlight)),
    invariants: results,
    orders: countOrders(orders),
    parkedRecords: parked.groups,
    duplicatesDelivered: log.duplicates,
  };
}

/** Passes each observation to the listeners for its type: first to the folds, then to the invariants. */
function createDispatcher(listeners: Handlers[]): (seen: LedgerObservation) => void {
  const byType = new Map<string, ((seen: never) => void)[]>();
  for (const handlers of listeners)
    for (const [type, handle] of Object.entries(handlers)) byType.set(type, [...(byType.get(type) ?? []), handle]);
  return (seen) => {
    for (const handle of byType.get(seen.type) ?? []) handle(seen as never);
  };
}

function toInvariantResult(invariant: Invariant): InvariantResult {
  const { name, says, kind } = invariant;
  const { breaches, judged, of, inFlight } = invariant.findings();
  return {
    name,
    says,
    kind,
    holds: breaches.count === 0,
    judged,
    of,
    inFlight,
    breaches: { count: breaches.count, first: breaches.first },
  };
}
