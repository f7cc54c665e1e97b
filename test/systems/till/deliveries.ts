import Stripe from 'stripe';
import { SECRET } from './system.ts';

export const PATH = '/webhooks/stripe';

/** Writes an event as Stripe does: indented, so that a body that was parsed and written again fails verification. */
export function stripeEvent(id: string, type: string, object: object): string {
  return JSON.stringify({ id, object: 'event', type, data: { object } }, null, 2);
}

export function payment(id: string, saleId: string): string {
  return stripeEvent(id, 'payment_intent.succeeded', { amount: 500, description: 'Café', metadata: { saleId } });
}

export function signed(payload: string, now: number): Record<string, string> {
  const timestamp = Math.floor(now / 1_000);
  return { 'Stripe-Signature': Stripe.webhooks.generateTestHeaderString({ payload, secret: SECRET, timestamp }) };
}
