import { contract, id, z } from 'tradewind';

export const parcel = z.object({ parcelId: id });
export const charge = parcel.extend({ cents: z.int() });

export const billing = contract('billing', {
  commands: { Charge: charge, Refund: parcel, SendInvoice: parcel },
  events: { Charged: charge, Declined: parcel, Refunded: parcel, InvoiceSent: parcel },
});

/** Another team runs this service. This copy of its contract has only what billing reads. */
export const shipping = contract('shipping', { events: { Shipped: parcel } });
