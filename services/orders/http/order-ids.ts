import type { Caller } from '@tradewind/chassis/http/route.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { z } from 'zod';

/**
 * The rule for the order ids that a customer may choose. All customers share one id space. With `uuid` an id cannot be
 * guessed, so a customer can neither take nor probe the ids of others; with `any` they can do both.
 */
export type CustomerOrderIds = 'uuid' | 'any';

/** The description of `orderId` in OpenAPI under each rule. */
export const orderIdDescriptions: Record<CustomerOrderIds, string> = {
  uuid: "Left out, one is made. A customer's own must be a random UUID (version 4 or 7), which is less than the pattern allows; an operator's, as of an import, may be any id.",
  any: 'Left out, one is made. Customers and operators may choose any id that fits the pattern. All customers share these ids: one that is taken gives 409 `order-exists`.',
};

const randomUuid = z.union([z.uuidv4(), z.uuidv7()]);

/**
 * Checks an id that a caller has chosen.
 * @throws Problem `request-invalid` if the rule does not allow it
 */
export function assertMayChooseId(rule: CustomerOrderIds, { role }: Caller, orderId: string | undefined): void {
  if (rule === 'any' || role !== 'customer' || orderId === undefined || randomUuid.safeParse(orderId).success) return;
  throw requestInvalid([
    {
      pointer: '/body/orderId',
      detail:
        "A customer's own order id must be a random UUID (version 4 or 7); leave it out, and one is made. The platform's operator can allow other ids with CUSTOMER_ORDER_IDS=any.",
    },
  ]);
}
