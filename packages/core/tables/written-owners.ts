import { asRecord } from '@tradewind/messages/as-record.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import type { Owner } from '../commands/engine-events.ts';
import { rowsIn } from './orm-statements.ts';

/**
 * Checks that the rows which a write has returned are all the owner's. A row may have the owner's field in snake case.
 * @param lastWritten how many rows the last writing statement has hit. Without `returning`, its list of rows is empty all the same.
 * @returns `foreign` if a row is somebody else's, and `unshown` if the result does not tell whose rows were written.
 */
export function findOwnerFault(
  returned: unknown,
  { field, id }: Owner,
  lastWritten = 0,
): 'foreign' | 'unshown' | undefined {
  const rows = rowsIn(returned) ?? [returned];
  if (rows.length === 0 && lastWritten > 0) return 'unshown';
  const { rowCount } = asRecord(returned);
  if (typeof rowCount === 'number' && rowCount > rows.length) return 'unshown';
  const column = kebabCase(field).replaceAll('-', '_');
  const owners = rows.map((row) => asRecord(row)).map((row) => (field in row ? row[field] : row[column]));
  if (owners.includes(undefined)) return 'unshown';
  const isOwn = (owner: unknown) => owner !== null && String(owner as string | number) === id;
  return owners.every(isOwn) ? undefined : 'foreign';
}
