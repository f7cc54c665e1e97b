import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { settings } from '@tradewind/declaration/parts/settings.ts';
import { MAX_AMOUNT, money, type Money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import { describeLimit, RELEASED_MAX_AMOUNT } from './amounts.ts';

const off = z.enum(['true', 'false']).default('false');
const shape = {
  CORRECTIONS: off.describe(
    'Allows [refunds, changes of products, write-offs and revolving credit](/services/shop/docs/corrections.md). Release 0.2.0 cannot read their events: set it when none of its processes runs, and you will not go back to it',
  ),
  LARGE_AMOUNTS: off.describe(
    'Allows amounts of up to 10^15 minor units in the place of 9,000,000,000. Release 0.2.0 refuses them in messages: set it when none of its processes runs, and you will not go back to it',
  ),
};

/**
 * The settings that allow requests whose messages release 0.2.0 cannot read. A process handles such messages whatever
 * its own settings are, so the settings may be turned on one service at a time, and off again.
 */
export const switches = settings(shape);
export type Switches = z.output<z.ZodObject<typeof shape>>;

export const switchProblems: ProblemKinds = {
  'corrections-off': {
    status: 409,
    title: 'Corrections are not switched on',
    help: 'Run customers, inventory and orders with `CORRECTIONS=true`, once no process of release 0.2.0 is left.',
  },
};

/**
 * Refuses a request unless `CORRECTIONS=true`.
 * @param what the subject of the message, such as `A refund`.
 * @throws Problem `corrections-off`
 */
export function assertCorrectionsOn({ CORRECTIONS }: Switches, what: string): void {
  if (CORRECTIONS === 'true') return;
  throw new Problem(
    'corrections-off',
    `${what} needs a platform that runs with CORRECTIONS=true. After that you cannot go back to release 0.2.0.`,
  );
}

/** Returns the largest amount that a request may have or lead to, in minor units. */
export function largestAmount({ LARGE_AMOUNTS }: Switches): number {
  return LARGE_AMOUNTS === 'true' ? MAX_AMOUNT : RELEASED_MAX_AMOUNT;
}

/**
 * Refuses the amounts of a request that are larger than the settings allow.
 * @param amounts by their JSON pointers.
 * @throws Problem `request-invalid`
 */
export function assertAmountAllowed(switched: Switches, amounts: Record<string, Money | undefined>): void {
  const errors = Object.entries(amounts).flatMap(([pointer, given]) =>
    given && given.amount > largestAmount(switched)
      ? { pointer: `${pointer}/amount`, detail: describeTooLarge(switched, given) }
      : [],
  );
  if (errors.length > 0) throw requestInvalid(errors);
}

function describeTooLarge(switched: Switches, { currency }: Money): string {
  return `must be at most ${describeLimit(largestAmount(switched), currency)}`;
}

/** The schema of an amount in a request, limited to the largest that the settings allow. */
export function requestMoney(switched: Switches) {
  const largest = largestAmount(switched);
  // Amounts above every limit pass here, since `money` itself refuses them.
  return money.refine(({ amount }) => amount <= largest || amount > MAX_AMOUNT, {
    path: ['amount'],
    error: ({ input }) => describeTooLarge(switched, input as Money),
  });
}
