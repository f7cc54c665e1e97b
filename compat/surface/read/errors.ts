import { codeSpans, readTableRows } from '../markdown-tables.ts';
import type { Facts } from '../surface.ts';

/**
 * Describes the codes of docs/reference/errors.md: those of HTTP with their statuses, the others with whether a retry may help.
 */
export function describeErrors(page: string): Facts {
  const facts: Facts = {};
  for (const { cells } of readTableRows(page)) {
    const [code] = codeSpans(cells.Code);
    if (code === undefined) continue;
    if (cells.Status === undefined) facts[`inner error ${code}`] = { canRetry: cells.Again === 'yes' };
    else {
      const known = facts[`problem ${code}`]?.statuses ?? [];
      facts[`problem ${code}`] = { statuses: [...new Set([...known, Number(cells.Status)])].sort() };
    }
  }
  return facts;
}
