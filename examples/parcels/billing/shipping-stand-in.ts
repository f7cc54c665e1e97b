import { post, saga, service } from 'tradewind';
import { billing, charge, shipping } from './contracts.ts';

// A derived stand-in only answers. Billing needs one that sends it commands, and publishes Shipped.
const parcel = saga(shipping, 'parcel', { input: charge, id: 'parcelId', confirmed: shipping.Shipped })
  .step(billing.Charge, { done: billing.Charged, rejected: billing.Declined })
  .undo(billing.Refund, { done: billing.Refunded });

export default service(shipping, [parcel, post('/parcels', parcel)]);
