import { cursor } from '@tradewind/contracts/fields.ts';
import { customerId } from '@tradewind/contracts/ids.ts';
import { money, Problem, Refusal, route, textLine, z } from 'tradewind';
import { accounts, availableCredit, customer, reservedCredit, type Customer } from './domain/customer.ts';
import { customerIds } from './released-format.ts';

const params = z.strictObject({ customerId });

const customerBody = z
  .strictObject({
    customerId,
    name: z.string(),
    creditLimit: money,
    available: money,
    reserved: money,
    used: money,
    revolving: z.boolean().optional().meta({ description: 'Present and true if a paid order frees its credit.' }),
    version: z.int().min(1).meta({ description: "Events in the customer's stream so far." }),
  })
  .meta({ id: 'Customer' });
const found = { description: 'The customer.', body: customerBody };

const unknown = {
  'customer-unknown': { status: 404, title: 'No such customer', help: 'Register the customer first.' },
};

export const register = route('POST', '/customers', {
  operationId: 'registerCustomer',
  summary: 'Register a customer with a credit limit.',
  key: 'required',
  conditional: false,
  uses: [customer],
  body: z
    .strictObject({
      customerId: customerId.optional().meta({ description: 'Left out, one is made.' }),
      name: textLine(200),
      creditLimit: money,
      revolving: z.boolean().optional().meta({
        description: 'A paid order frees its credit, so that the limit applies only to open orders.',
      }),
    })
    .meta({ id: 'NewCustomer' }),
  answers: { 201: { ...found, headers: { location: 'Where the customer is.' } } },
  refusals: {
    'customer-exists': {
      status: 409,
      title: 'The customer is registered already',
      help: 'Choose another id, or leave it out and get one.',
    },
  },
  write({ body }, { newId }) {
    return accounts.RegisterCustomer({ ...body, customerId: body.customerId ?? newId() });
  },
  answer: (written) => ({ status: 201, headers: { location: `/customers/${written.id}` }, ...show(written) }),
});

export const get = route('GET', '/customers/{customerId}', {
  operationId: 'getCustomer',
  summary: 'A customer and the state of their credit.',
  roles: ['operator', 'customer'],
  owner: 'customerId',
  uses: [customer],
  params,
  answers: { 200: found },
  refusals: unknown,
  async read({ params: { customerId: id }, caller }, { use }) {
    if (caller.roles.includes('customer') && caller.id !== id)
      throw new Problem('forbidden', 'A customer may see their own account only.');
    return { status: 200, ...show((await use(customer).load(id)) ?? refuseUnknown(id)) };
  },
});

export const changeLimit = route('PUT', '/customers/{customerId}/credit-limit', {
  operationId: 'changeCreditLimit',
  summary: 'Set the credit limit; never below what is reserved and used.',
  key: 'none',
  uses: [customer],
  params,
  body: z.strictObject({ creditLimit: money }).meta({ id: 'CreditLimitChange' }),
  answers: { 200: found },
  refusals: {
    ...unknown,
    'credit-limit-too-low': {
      status: 409,
      title: 'More credit is reserved and used than this limit',
      help: '`detail` says how much credit is in use; the limit cannot be lower.',
    },
    'currency-mismatch': {
      status: 409,
      title: "The customer's credit is in another currency",
      help: "Send the limit in the customer's currency, which never changes.",
    },
  },
  write({ params, body }) {
    return accounts.ChangeCreditLimit({ ...params, ...body });
  },
  answer: (written) => ({ status: 200, ...show(written) }),
});

export const list = route('GET', '/customers', {
  operationId: 'listCustomers',
  summary: 'All customers by id, page by page.',
  uses: [customer, customerIds],
  query: z.strictObject({ cursor: cursor.optional(), limit: z.coerce.number().int().min(1).max(100).default(50) }),
  answers: {
    200: {
      description: 'One page.',
      body: z
        .strictObject({
          items: z.array(customerBody),
          nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
        })
        .meta({ id: 'CustomerPage' }),
    },
  },
  refusals: { 'cursor-invalid': 422 },
  async read({ query }, { use }) {
    const { ids, ...next } = await use(customerIds)(query.cursor, query.limit);
    const all = await Promise.all(ids.map((id) => use(customer).load(id)));
    // An order by an unknown customer leaves a stream that has only its rejection.
    const items = all.flatMap((each) => (each?.state.status === 'registered' ? show(each).body : []));
    return { status: 200, body: { items, ...next } };
  },
});

/** Makes the body of a customer, and names the version for its `ETag`. */
function show({ id, version, state }: { id: string; version: number; state: Customer }) {
  if (state.status === 'absent') return refuseUnknown(id);
  const inCurrency = (amount: number) => ({ amount, currency: state.currency });
  const body = {
    customerId: id,
    name: state.name,
    creditLimit: inCurrency(state.limit),
    available: inCurrency(availableCredit(state)),
    reserved: inCurrency(reservedCredit(state)),
    used: inCurrency(state.used),
    ...(state.revolving && { revolving: true }),
    version,
  };
  return { version, body };
}

function refuseUnknown(id: string): never {
  throw new Refusal('customer-unknown', `There is no customer ${id}.`);
}
