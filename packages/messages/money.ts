import { z } from 'zod';

/** Largest amount of a field: sums of a million of them stay exact. */
export const MAX_AMOUNT = 9_000_000_000;

/** Minor units, such as cents, with an ISO 4217 code. */
export const money = z
  .strictObject({
    amount: z
      .int()
      .min(0)
      .max(MAX_AMOUNT)
      .meta({ description: 'Whole minor units by ISO 4217: 1250 is EUR 12.50, JPY 1250 or KWD 1.250.' }),
    currency: z
      .string()
      .regex(/^[A-Z]{3}$/)
      .meta({ description: 'ISO 4217 code.' }),
  })
  .meta({ id: 'Money' });

export type Money = z.infer<typeof money>;
