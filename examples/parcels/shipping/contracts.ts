import { contract, id, z } from 'tradewind';

const parcel = z.object({ parcelId: id });
export const shipment = parcel.extend({ cents: z.int().min(1), town: z.string() });
export const scan = parcel.extend({ scanId: z.string(), place: z.string() });

export const shipping = contract('shipping', {
  events: { Shipped: parcel, Cancelled: parcel, Scanned: scan },
});

/** A Python program fulfils this contract. */
export const routing = contract('routing', {
  commands: { Route: parcel.extend({ town: z.string() }), Release: parcel },
  events: { Routed: parcel.extend({ slot: z.int() }), Unreachable: parcel, Released: parcel },
});

/** Another team runs this service. */
export const billing = contract('billing', {
  commands: { Charge: parcel.extend({ cents: z.int() }), Refund: parcel },
  events: { Charged: parcel.extend({ cents: z.int() }), Declined: parcel, Refunded: parcel },
});
