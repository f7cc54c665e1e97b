import { flag } from '@tradewind/cli/spreadsheets/quote.ts';
import { readDecimal } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import { resolve } from '@tradewind/cli/spreadsheets/values/readings.ts';
import type { Fields } from '../columns/fields.ts';
import { problem, type Problem } from '../problem.ts';
import { readStatus, saysYes, type StatusMeaning } from '../values/statuses.ts';
import type { Forms } from './parse-row.ts';

/**
 * The user's choices for rows that are not plain sales: they are left out, or placed as an order that ends cancelled.
 */
export interface Choices {
  cancelled?: UndoneChoice | undefined;
  returns?: UndoneChoice | undefined;
  guests?: 'replay' | 'skip' | undefined;
  /** The meanings that the user has given to words in the status column. */
  status?: ReadonlyMap<string, StatusMeaning> | undefined;
}
export type UndoneChoice = 'skip' | 'replay';

/**
 * The decision about a row. `undone`: it is placed, and its order cancelled. `omitted`: it is skipped, with a warning
 * unless a flag asked for that.
 */
export type Verdict = { is: 'sold' | 'undone' } | { is: 'omitted'; told?: Problem } | { is: 'wrong'; told: Problem };

/**
 * Judges a row by its status and the sign of its quantity. Blank fields are ignored.
 * @param quantityName the file's name for the quantity column
 */
export function judgeRow(fields: Fields, choices: Choices, { decimal }: Forms, quantityName = 'quantity'): Verdict {
  const { quantity, customerId } = fields;
  const status = judgeStatus(fields, choices);
  if (status) return status;
  const count = resolve(readDecimal(quantity), decimal) ?? 1;
  if (count < 0)
    return undo(
      choices.returns,
      problem('quantity {} is a return; --returns replay places it, --returns skip leaves it out', quantity),
    );
  if (count === 0) {
    const cure = flag('--except', quantityName, quantity);
    return { is: 'omitted', told: problem('quantity {} sells nothing; [] leaves such rows out', quantity, cure) };
  }
  return customerId === '' && choices.guests === 'skip' ? { is: 'omitted' } : { is: 'sold' };
}

/**
 * Judges a row by its status.
 * @returns undefined if the status means a normal sale.
 */
function judgeStatus({ status, cancelledAt }: Fields, { cancelled, status: own }: Choices): Verdict | undefined {
  const cure = '--cancelled replay places it, --cancelled skip leaves it out';
  if (saysYes(cancelledAt)) return undo(cancelled, problem(`the order was cancelled: {}; ${cure}`, cancelledAt));
  const others = status.split('\n').filter((each) => each !== '' && readStatus(each, own) !== 'sold');
  const against = others.find((each) => readStatus(each, own) === 'cancelled');
  if (against !== undefined) return undo(cancelled, problem(`the order is {}; ${cure}`, against));
  const [unknown] = others;
  if (unknown === undefined) return undefined;
  return { is: 'wrong', told: describeUnknown(unknown) };
}

/** Builds the problem for an unknown status. Each word is a separate cause, so that one dry run lists them all. */
function describeUnknown(status: string): Problem {
  const flags = ['sold', 'cancelled'].map((meaning) => flag('--status', status, meaning)).join(' or ');
  const told = problem('status {} does not say whether the order went through; say []', status, flags);
  return /^\D{1,30}$/.test(status) ? { ...told, cause: told.reason } : told;
}

function undo(choice: UndoneChoice | undefined, told: Problem): Verdict {
  if (choice === 'replay') return { is: 'undone' };
  return choice === 'skip' ? { is: 'omitted' } : { is: 'omitted', told };
}
