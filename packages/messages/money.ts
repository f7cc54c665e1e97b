import { z } from 'zod';

/**
 * The largest amount of a field, such as IDR 10 trillion. It is exact in every JSON reader, and so is a sum of nine
 * such amounts.
 */
export const MAX_AMOUNT = 1_000_000_000_000_000;

/** The schema of an amount of money: minor units, such as cents, with an ISO 4217 code. */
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
