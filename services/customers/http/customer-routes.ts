import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { toLineage } from '@tradewind/declaration/routes/write-request.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { name } from '@tradewind/chassis/http/fields.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import {
  defineRoute,
  type Caller,
  type RouteRequest,
  type RouteResponse,
  type Route,
} from '@tradewind/chassis/http/route.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { IdempotentResponses, type RecoveredRequest } from '@tradewind/event-store/idempotent-responses.ts';
import type { AppendEffects, EventStore, StoredResponse } from '@tradewind/event-store/port.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { customerId } from '@tradewind/contracts/ids.ts';
import { assertCorrectionsOn, requestMoney, type Switches } from '@tradewind/contracts/switches.ts';
import { z } from 'zod';
import type { Customers, LoadedCustomer } from '../customers.ts';
import { customer, type CustomerCommand } from '../domain/customer.ts';
import { listRoute } from './list-route.ts';
import type { Names } from './names.ts';
import { customerSchema, toCustomerBody } from './views.ts';

interface Parts {
  customers: Customers;
  store: EventStore;
  names: Names;
  clock: Clock;
  random: Random;
  switched: Switches;
}

const newCustomerSchema = (switched: Switches) =>
  z
    .strictObject({
      customerId: customerId.optional().meta({ description: 'Left out, one is made.' }),
      name,
      creditLimit: requestMoney(switched),
      revolving: z.boolean().optional().meta({
        description:
          'A paid order frees its credit, so that the limit applies only to open orders. Needs `CORRECTIONS=true`.',
      }),
    })
    .meta({ id: 'NewCustomer' });
const creditLimitChangeSchema = (switched: Switches) =>
  z.strictObject({ creditLimit: requestMoney(switched) }).meta({ id: 'CreditLimitChange' });
const params = z.strictObject({ customerId });
const customerFound = { description: 'The customer.', schema: customerSchema };

export function customerRoutes(parts: Parts): Route[] {
  return [register(parts), get(parts), changeLimit(parts), listRoute(parts)];
}

function register({ customers, store, names, clock, random, switched }: Parts): Route {
  const answers = new IdempotentResponses(store);
  return defineRoute({
    method: 'POST',
    path: '/customers',
    operationId: 'registerCustomer',
    summary: 'Register a customer with a credit limit.',
    tag: 'Customers',
    audience: 'public',
    roles: ['operator'],
    idempotent: true,
    body: newCustomerSchema(switched),
    responses: { 201: { ...customerFound, headers: { location: 'Where the customer is.' } } },
    problems: ['customer-exists', 'corrections-off'],
    async handle(request) {
      const { body } = request;
      const work = async (keep: (response: RouteResponse) => StoredResponse) => {
        if (body.revolving) assertCorrectionsOn(switched, 'Revolving credit');
        const id = body.customerId ?? random.id();
        const after = await changeCustomer(
          customers,
          { type: 'RegisterCustomer', data: await names.seal({ ...body, customerId: id }) },
          request,
          (state) => ({ response: keep(toCreated(id, state)) }),
        );
        return toCreated(id, after);
      };
      const response = await answers.respondOnce(requireIdempotencyKey(request), clock.now(), work, remakeCreated);
      return { ...response, body: await names.open(response.body) };
    },
  });
}

function toCreated(id: string, after: LoadedCustomer): RouteResponse {
  return {
    status: 201,
    headers: { location: `/customers/${id}`, etag: `"${after.version}"` },
    body: toCustomerBody(id, after),
  };
}

function remakeCreated({ events: [first], ...place }: RecoveredRequest): RouteResponse {
  const event = decodeEvent<'CustomerRegistered'>(first);
  return toCreated(event.data.customerId, { ...place, state: customer.evolve(customer.initial, event) });
}

function get({ customers, names }: Parts): Route {
  return defineRoute({
    method: 'GET',
    path: '/customers/{customerId}',
    operationId: 'getCustomer',
    summary: 'A customer and the state of their credit.',
    tag: 'Customers',
    audience: 'public',
    roles: ['operator', 'customer'],
    params,
    responses: { 200: customerFound },
    problems: ['customer-unknown'],
    async handle({ params: { customerId }, caller }) {
      assertMayRead(customerId, caller);
      const body = await names.open(toCustomerBody(customerId, await customers.load(customerId)));
      return { status: 200, headers: { etag: `"${body.version}"` }, body };
    },
  });
}

function changeLimit({ customers, names, switched }: Parts): Route {
  return defineRoute({
    method: 'PUT',
    path: '/customers/{customerId}/credit-limit',
    operationId: 'changeCreditLimit',
    summary: 'Set the credit limit; never below what is reserved and used.',
    tag: 'Customers',
    audience: 'public',
    roles: ['operator'],
    conditional: true,
    params,
    body: creditLimitChangeSchema(switched),
    responses: { 200: customerFound },
    problems: ['customer-unknown', 'credit-limit-too-low', 'currency-mismatch'],
    async handle(request) {
      const {
        params: { customerId },
        body: { creditLimit },
      } = request;
      const after = await changeCustomer(
        customers,
        { type: 'ChangeCreditLimit', data: { customerId, creditLimit } },
        request,
      );
      return { status: 200, body: await names.open(toCustomerBody(customerId, after)) };
    },
  });
}

/**
 * Checks that the caller may read a customer. Customers see only their own account, and do not learn who else exists.
 */
function assertMayRead(customerId: string, caller: Caller): void {
  if (caller.role === 'customer' && caller.customerId !== customerId)
    throw new Problem('forbidden', 'A customer may see their own account only.');
}

function changeCustomer(
  customers: Customers,
  command: CustomerCommand,
  request: RouteRequest,
  effects?: (after: LoadedCustomer) => AppendEffects,
): Promise<LoadedCustomer> {
  const { checkVersion } = request;
  const lineage = toLineage(command.data.customerId, request);
  return customers.change(command, { lineage, fresh: true, checkVersion, ...(effects && { effects }) });
}
