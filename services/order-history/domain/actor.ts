import { STAFF } from '@tradewind/contracts/staff.ts';
import type { ViewedEvent } from 'tradewind';
import { CUSTOMER_ASKED, toPlainText, type ToldData } from './summary.ts';

interface Told {
  /** The event's name. */
  event: string;
  actor: string;
  summary: string;
}

/** Returns who caused an event: the caller of its request, or the service that decided. */
export function findActor(data: ToldData, { by, service, type }: ViewedEvent): string {
  if (by === 'system') return `service:${service}`;
  if (by !== 'unknown') return toPlainText(by);
  // Releases up to 0.2.0 stored no principal. A request of a customer may then have been one of the shop's staff.
  if ('by' in data) return toPlainText(data.by.includes(':') ? data.by : `operator:${data.by}`);
  const isRequested = type === 'OrderCancelled' && 'reason' in data && data.reason === 'requested-by-customer';
  return isRequested || type === 'OrderPlaced' ? 'unknown' : `service:${service}`;
}

/** Makes the summaries of a cancellation name the customer only if the customer is known to have asked for it. */
export function correctRequester<Event extends Told>(trail: Event[]): Event[] {
  if (trail.find(({ event }) => event === 'OrderCancelled')?.actor.startsWith('customer:')) return trail;
  return trail.map((each) =>
    each.event === 'OrderCancelled' || each.event === 'SagaCompensating'
      ? { ...each, summary: each.summary.replace(CUSTOMER_ASKED, 'it was requested') }
      : each,
  );
}

/** Returns an audit trail as customers see it: it says that an operator acted, but not which. */
export function hideOperators<Event extends Told>(trail: Event[]): Event[] {
  return trail.map((each) => {
    if (!each.actor.startsWith('operator:')) return each;
    const summary =
      each.event === 'SagaResumed' ? each.summary.replace(/ by .* with /, ` by ${STAFF} with `) : each.summary;
    return { ...each, actor: STAFF, summary };
  });
}
