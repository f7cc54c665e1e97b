import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { STAFF } from '@tradewind/contracts/staff.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import type { AuditEntry } from './changes.ts';
import { CUSTOMER_ASKED, toStorableText } from './summary.ts';

type Attribution = Pick<AuditEntry, 'actor' | 'stated'>;

interface Told {
  /** The event's name. */
  event: string;
  actor: string;
  summary: string;
}

/** Returns who caused an event, as its audit entry stores it: the caller of its request, or the service that decided. */
export function findActor(event: DomainEvent, envelope: Envelope): Attribution {
  const by = formatPrincipal(envelope);
  if (by === 'system') return { actor: serviceActor(envelope) };
  return by === 'unknown' ? { actor: presumeActor(event, envelope) } : { actor: toStorableText(by), stated: true };
}

/**
 * Guesses the actor of a stored event that has no principal. The guess must not change, so that a rebuild gives the
 * audit entries that were stored with the event.
 */
function presumeActor(event: DomainEvent, envelope: Envelope): string {
  switch (event.type) {
    case 'OrderPlaced':
      return `customer:${event.data.customerId}`;
    case 'OrderCancelled':
      return event.data.reason === 'requested-by-customer'
        ? `customer:${event.data.customerId}`
        : serviceActor(envelope);
    case 'SagaResumed':
    case 'RefundRequested':
      return toActor(toStorableText(event.data.by));
    default:
      return serviceActor(envelope);
  }
}

/**
 * Returns the actor to show for a stored audit entry. A customer who was only guessed, and not named by the event, is
 * shown as `unknown`, since shop staff may have made the request.
 */
export function readActor({ actor, stated }: Attribution): string {
  return !stated && actor.startsWith('customer:') ? 'unknown' : actor;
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

function toActor(by: string): string {
  return by.includes(':') ? by : `operator:${by}`;
}

function serviceActor({ source }: Pick<Envelope, 'source'>): string {
  return `service:${source.slice(source.lastIndexOf('/') + 1)}`;
}
