import { flag } from '@tradewind/cli/spreadsheets/quote.ts';
import type { Column } from './fields.ts';
import { likelyRole } from './likely-column.ts';

/** The advice to give if a file has no column of this kind under any name. */
const WITHOUT: Partial<Record<Column, string>> = {
  orderId: '--row-is-order makes each row an order',
  productId: '--set productId=NAME gives all rows one product',
  quantity: '--set quantity=1 makes each row one piece',
  unitPrice: '--column lineTotal=NAME reads the price of all pieces together',
  placedAt: '--speed max needs no dates',
};

/**
 * Says which columns a header row lacks, and suggests the flags that are likely to help.
 * @param unread the header's names that are not mapped to any column yet
 * @param wanted optional columns, for which a flag is suggested if an unread name looks like one
 */
export function describeMissing(missing: Column[], unread: string[], wanted: Column[]): string {
  const guesses = new Map([...missing, ...wanted].map((column) => [column, guessFlag(column, unread)]));
  const unguessed = missing.filter((column) => guesses.get(column) === undefined);
  const flags = [...guesses].flatMap(
    ([column, guess]) => guess ?? (missing.includes(column) ? `--column ${column}=NAME` : []),
  );
  const advice = unguessed.length < flags.length ? 'try' : 'say which it is, as';
  return [
    `names no column ${missing.join(', ')}`,
    `${advice} ${flags.join(' ')}`,
    ...unguessed.flatMap((column) => WITHOUT[column] ?? []),
  ].join('; ');
}

function guessFlag(column: Column, unread: string[]): string | undefined {
  const name = unread.find((each) => likelyRole(each) === column);
  if (name !== undefined) return flag('--column', column, name);
  return column === 'unitPrice' ? guessFlag('lineTotal', unread) : undefined;
}
