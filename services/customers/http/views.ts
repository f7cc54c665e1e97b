import { Problem } from '@tradewind/chassis/http/problem.ts';
import { customerId } from '@tradewind/contracts/ids.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import type { LoadedCustomer } from '../customers.ts';
import { availableCredit, reservedCredit } from '../domain/customer.ts';

const version = z.int().min(1).meta({ description: "Events in the customer's stream so far." });

export const customerSchema = z
  .strictObject({
    customerId,
    name: z.string(),
    creditLimit: money,
    available: money,
    reserved: money,
    used: money,
    revolving: z.boolean().optional().meta({ description: 'Present and true if a paid order frees its credit.' }),
    version,
  })
  .meta({ id: 'Customer' });

/**
 * Builds the response body for a customer.
 * @throws Problem `customer-unknown`
 */
export function toCustomerBody(customerId: string, { state, version }: LoadedCustomer): z.infer<typeof customerSchema> {
  if (state.status === 'absent') throw new Problem('customer-unknown', `There is no customer ${customerId}.`);
  const { currency } = state;
  const amount = (units: number) => ({ amount: units, currency });
  return {
    customerId,
    name: state.name,
    creditLimit: amount(state.limit),
    available: amount(availableCredit(state)),
    reserved: amount(reservedCredit(state)),
    used: amount(state.used),
    ...(state.revolving && { revolving: true }),
    version,
  };
}
