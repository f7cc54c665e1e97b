import { aggregate, get, saga, service, worker } from 'tradewind';
import { billing, parcel, shipping } from './contracts.ts';

const LIMIT_CENTS = 10_000;

const payment = aggregate(billing, 'payment', {
  id: 'parcelId',
  initial: { cents: 0 },
  decide: {
    Charge: (charge) => (charge.cents > LIMIT_CENTS ? billing.Declined(charge) : billing.Charged(charge)),
    Refund: (refund) => billing.Refunded(refund),
  },
  evolve: { Charged: (_, { cents }) => ({ cents }), Refunded: () => ({ cents: 0 }) },
});

const invoice = saga(billing, 'invoice', { input: parcel, id: 'parcelId' })
  .startOn(shipping.Shipped, (shipped) => shipped, { from: 'beginning' })
  .step(billing.SendInvoice, { done: billing.InvoiceSent, pivot: true });

const mailer = worker(billing.SendInvoice, { run: (sent) => billing.InvoiceSent(sent) });

export default service(billing, [payment, invoice, mailer, get('/invoices/{parcelId}', invoice)]);
