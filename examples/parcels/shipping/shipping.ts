import { get, post, saga, service } from 'tradewind';
import { billing, routing, shipment, shipping } from './contracts.ts';

const parcel = saga(shipping, 'parcel', {
  input: shipment,
  id: 'parcelId',
  confirmed: shipping.Shipped,
  cancelled: shipping.Cancelled,
})
  .step(billing.Charge, { done: billing.Charged, rejected: billing.Declined })
  .undo(billing.Refund, { done: billing.Refunded })
  .step(routing.Route, { done: routing.Routed, rejected: routing.Unreachable });

export default service(shipping, [parcel, post('/parcels', parcel), get('/parcels/{parcelId}', parcel)]);
