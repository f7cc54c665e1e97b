import { UserError } from '@tradewind/cli/index.ts';
import { placesOf } from '../columns/columns.ts';
import type { RawRow } from '../columns/fields.ts';
import { listNames, quote } from '../problem.ts';

/** Values, by the name that the file has for their column. */
export type ValuesByName = ReadonlyMap<string, string[]>;

/** Which rows are read. */
export interface RowChoice {
  /** A row must have one of these values in each of these columns. */
  only?: ValuesByName;
  /** A row must have none of these values. */
  except?: ValuesByName;
}

/** Tells whether the next row of a file is read. */
export type RowFilter = (row: RawRow, orderId: string) => boolean;

/**
 * A blank cell counts as the cell of the order's first row, since many shops write it only there.
 * @param ofLines the places of the columns that describe one line of an order, where a blank is only a blank
 * @throws UserError where the heading does not have a column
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
    if (error !== undefined) return true; // its cells may have shifted
    if (orderId === '' || orderId !== first.orderId) first = { orderId, cells };
    return tests.every((test) => test(cells, first.cells));
  };
}

function fold(text = ''): string {
  return text.normalize('NFKC').trim().toLowerCase();
}
