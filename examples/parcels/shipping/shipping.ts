import { get, post, saga, service, source, view, z } from 'tradewind';
import { billing, routing, scan, shipment, shipping } from './contracts.ts';

const parcel = saga(shipping, 'parcel', {
  input: shipment,
  id: 'parcelId',
  confirmed: shipping.Shipped,
  cancelled: shipping.Cancelled,
})
  .step(billing.Charge, { done: billing.Charged, rejected: billing.Declined })
  .undo(billing.Refund, { done: billing.Refunded })
  .step(routing.Route, { done: routing.Routed, rejected: routing.Unreachable })
  .undo(routing.Release, { done: routing.Released });

const scans = source(shipping, 'scans', {
  topic: 'scans',
  record: scan,
  id: ({ scanId }) => scanId,
  handle: shipping.Scanned,
  key: 'parcelId',
});

const trail = view('trail', {
  from: [shipping],
  row: z.object({ parcelId: z.string(), places: z.array(z.string()) }),
  key: 'parcelId',
  on: { Scanned: (row, { parcelId, place }) => ({ parcelId, places: [...(row?.places ?? []), place] }) },
});

export default service(shipping, [
  parcel,
  scans,
  post('/parcels', parcel),
  get('/parcels/{parcelId}', parcel),
  get('/parcels/{parcelId}/trail', trail),
]);
