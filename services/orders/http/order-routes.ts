import { customerId, orderId, productId, quantity } from '@tradewind/contracts/ids.ts';
import { money, Problem, Refusal, route, z } from 'tradewind';
import { BY_THE_SHOP } from '../domain/cancel-reason.ts';
import { MAX_LINES, order, ordering, type Order } from '../domain/order.ts';
import { prices } from './prices.ts';
import { refusalsOf } from './problems.ts';

const newLine = z
  .strictObject({
    productId,
    quantity,
    unitPrice: money.optional().meta({
      description:
        "Default: the product's current price. Only an operator may name another price, such as that of a past order.",
    }),
  })
  .meta({ id: 'NewOrderLine' });

const newOrder = z
  .strictObject({
    orderId: orderId.optional().meta({
      description:
        "Left out, one is made. An operator's, as of an import, may be any id. A customer's own must be a random UUID (version 4 or 7). An id that is taken gives 409 `order-exists`.",
    }),
    customerId: customerId
      .optional()
      .meta({ description: 'The customer who orders. A customer may leave it out, and an operator must give it.' }),
    paymentMethod: z
      .string()
      .regex(/^[A-Za-z0-9][A-Za-z0-9_.:-]{0,63}$/)
      .meta({ description: 'Such as `card-visa`.' }),
    lines: z.array(newLine).min(1).max(MAX_LINES),
  })
  .meta({ id: 'NewOrder' });

const accepted = {
  body: z
    .strictObject({
      orderId,
      status: z.enum(['placed', 'confirmed', 'cancelled']),
      version: z
        .int()
        .min(1)
        .meta({ description: "Events in the order's stream: pass it as `minVersion` to read your own write." }),
      total: money,
    })
    .meta({ id: 'OrderAccepted' }),
  headers: {
    location: 'Where the order is. A GET there shows this change at once.',
    etag: 'Names the version of the order: send it as `If-Match` to change only that, or as `minVersion` to read it.',
  },
};

const randomUuid = z.union([z.uuidv4(), z.uuidv7()]).optional();

export const place = route('POST', '/orders', {
  operationId: 'placeOrder',
  summary: 'Place an order, at the current prices.',
  priority: 2,
  roles: ['customer', 'operator'],
  // All customers share one space of ids, so another customer's id gets `order-exists`.
  checksCaller: true,
  key: 'required',
  conditional: false,
  uses: [order, prices],
  body: newOrder,
  answers: { 202: { ...accepted, description: 'Placed; credit, stock and payment are being secured.' } },
  refusals: refusalsOf(
    'customer-missing',
    'order-product-unknown',
    'product-repeated',
    'currency-mixed',
    'order-too-large',
    'order-exists',
  ),
  async write(request, { use, newId }) {
    const { body, caller } = request;
    const isCustomer = caller.roles.includes('customer');
    if (isCustomer) checkCustomersOrder(body, caller.id);
    const customerId = isCustomer ? caller.id : body.customerId;
    if (customerId === undefined) throw new Refusal('customer-missing', 'Say in `customerId` for which customer.');
    const current = await use(prices).find(
      body.lines.map((line) => line.productId),
      request,
    );
    const lines = body.lines.flatMap(({ productId, quantity, unitPrice = current.get(productId) }) =>
      unitPrice ? { productId, quantity, unitPrice } : [],
    );
    return ordering.PlaceOrder({ ...body, orderId: body.orderId ?? newId(), customerId, lines });
  },
  answer: (written) => ({ status: 202, ...show(written) }),
});

export const cancel = route('POST', '/orders/{orderId}/cancel', {
  operationId: 'cancelOrder',
  summary: 'Cancel an order before it is confirmed.',
  priority: 2,
  roles: ['customer', 'operator'],
  owner: 'customerId',
  key: 'required',
  uses: [order],
  params: z.strictObject({ orderId }),
  answers: {
    200: { ...accepted, description: 'It was cancelled before.' },
    202: { ...accepted, description: 'Cancelled; what was secured for it is being given back.' },
  },
  refusals: refusalsOf('order-unknown', 'order-already-confirmed'),
  async write({ params, caller }, { use }) {
    if (!caller.roles.includes('customer')) return ordering.CancelOrder({ ...params, detail: BY_THE_SHOP });
    if (!(await use(order).load(params.orderId))) throw new Refusal('order-unknown', 'There is no such order.');
    return ordering.CancelOrder(params);
  },
  answer: (written) => ({
    status: written.events.length > 0 ? 202 : 200,
    ...show(written),
  }),
});

/** Customers order for themselves, at the current prices, and under ids that nobody else can guess. */
function checkCustomersOrder(body: z.output<typeof newOrder>, own: string | undefined): void {
  if ((body.customerId ?? own) !== own) throw new Problem('forbidden', 'A customer may order for themselves only.');
  const priced = body.lines.findIndex(({ unitPrice }) => unitPrice !== undefined);
  if (priced !== -1) refuseField(`/body/lines/${priced}/unitPrice`, 'Only an operator may name a price; leave it out.');
  if (!randomUuid.safeParse(body.orderId).success)
    refuseField(
      '/body/orderId',
      "A customer's own order id must be a random UUID (version 4 or 7); leave it out, and one is made.",
    );
}

function refuseField(pointer: string, detail: string): never {
  throw new Problem('request-invalid', 'The request does not fit the schema.', { errors: [{ pointer, detail }] });
}

/** Makes the answer to a change of an order, with the `Location` at which to read it. */
function show({ id, version, state }: { id: string; version: number; state: Order }) {
  if (state.status === 'absent') throw new Error(`order ${id} is absent after its change`);
  return {
    version,
    headers: { location: `/orders/${id}` },
    body: { orderId: id, status: state.status, version, total: state.total },
  };
}
