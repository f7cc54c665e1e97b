/** The status and the texts of each refusal. */
export const problems = {
  'order-unknown': {
    status: 404,
    title: 'No such order',
    help: 'Check the id; a customer sees their own orders only.',
  },
  'order-exists': {
    status: 409,
    title: 'An order of this id has been placed',
    help: 'Choose another `orderId`, or leave it out and get one.',
  },
  'order-already-confirmed': {
    status: 409,
    title: 'The order is confirmed and can no longer be cancelled',
    help: 'Refund it instead.',
  },
  'order-already-cancelled': {
    status: 409,
    title: 'The order is cancelled and can no longer be confirmed',
    help: 'Place a new order.',
  },
  'customer-missing': {
    status: 422,
    title: 'The order names no customer',
    help: 'An operator names the customer in `customerId`; a customer need not.',
  },
  'lines-out-of-range': {
    status: 422,
    title: 'An order has 1 to 15 lines',
    help: 'Split a larger order into several.',
  },
  'product-repeated': {
    status: 422,
    title: 'A product is on more than one line',
    help: 'Add up the quantities of each product on one line.',
  },
  'order-product-unknown': {
    status: 422,
    title: 'A line names a product that does not exist',
    help: '`detail` names the unknown product; /products lists all products.',
  },
  'currency-mixed': {
    status: 422,
    title: 'The products are sold in different currencies',
    help: 'Place one order for each currency.',
  },
  'order-too-large': {
    status: 422,
    title: 'The total is larger than an order may be',
    help: 'Split it into several orders.',
  },
  'order-not-settled': {
    status: 409,
    title: 'The order is still in progress, and cannot be refunded yet',
    help: 'Cancel it, or ask again with a new key when its saga has ended.',
  },
  'order-not-refundable': {
    status: 409,
    title: 'The order is cancelled, and cannot be refunded',
    help: 'Its own saga gives back whatever it has paid.',
  },
  'refund-too-large': {
    status: 409,
    title: 'The refund has more units than are left of the order',
    help: '`detail` says what is left. Pending refunds count too.',
  },
};

/** Picks the `refusals` of one route. */
export function refusalsOf(...codes: (keyof typeof problems)[]) {
  return Object.fromEntries(codes.map((code) => [code, problems[code]]));
}
