import { UserError } from '@tradewind/cli/index.ts';
import { listNames, quote } from '@tradewind/cli/spreadsheets/quote.ts';
import { placesOf } from '../columns/columns.ts';
import type { RawRow } from '../columns/fields.ts';

/** Cell values, keyed by the file's name for their column. */
export type ValuesByName = ReadonlyMap<string, string[]>;

/** The filters that select which rows are read. */
export interface RowChoice {
  /** A row must have one of these values in each of these columns. */
  only?: ValuesByName;
  /** A row must have none of these values. */
  except?: ValuesByName;
}

/** Tells whether the next row of a file is read. */
export type RowFilter = (row: RawRow, orderId: string) => boolean;

/**
 * Creates the filter for `--only` and `--except`. A blank cell takes its value from the order's first row, since many
 * shops write an order's fields only there.
 * @param ofLines the positions of the columns that describe one order line, where a blank stays blank
 * @throws UserError if the header lacks a column
 */
export function createRowFilter({ only, except }: RowChoice, heading: string[], ofLines: number[]): RowFilter {
  const toTest = (isWanted: boolean) => (choice: [string, string[]]) => {
    const [place] = placesOf(choice[0], heading);
    if (place === undefined)
      throw new UserError(`the file names no column ${quote(choice[0])}; it names ${listNames(heading)}`);
    const values = new Set(choice[1].map(fold));
    const inherits = !values.has('') && !ofLines.includes(place);
    return (cells: string[], first: string[]) =>
      values.has(fold(cells[place] || (inherits ? first[place] : ''))) === isWanted;
  };
  const tests = [...[...(only ?? [])].map(toTest(true)), ...[...(except ?? [])].map(toTest(false))];
  let first = { orderId: '', cells: [] as string[] };
  return ({ cells, error }, orderId) => {
    // A row with an error is never filtered out, since its cells may have shifted.
    if (error !== undefined) return true;
    if (orderId === '' || orderId !== first.orderId) first = { orderId, cells };
    return tests.every((test) => test(cells, first.cells));
  };
}

function fold(text = ''): string {
  return text.normalize('NFKC').trim().toLowerCase();
}
