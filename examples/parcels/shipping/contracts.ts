import { contract, id, z } from 'tradewind';

const parcel = z.object({ parcelId: id });
export const shipment = parcel.extend({ cents: z.int().min(1), town: z.string() });

export const shipping = contract('shipping', {
  events: { Shipped: parcel, Cancelled: parcel },
});

// Other teams run these two services.

export const billing = contract('billing', {
  commands: { Charge: parcel.extend({ cents: z.int() }), Refund: parcel },
  events: { Charged: parcel.extend({ cents: z.int() }), Declined: parcel, Refunded: parcel },
});

export const routing = contract('routing', {
  commands: { Route: parcel.extend({ town: z.string() }) },
  events: { Routed: parcel.extend({ depot: z.string() }), Unreachable: parcel },
});
