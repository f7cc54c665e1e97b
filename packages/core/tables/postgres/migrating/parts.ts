import type { Statement } from '../sql-text.ts';

/** The line by which a migration says that it needs no transaction. */
export const NO_TRANSACTION = '-- tradewind: no transaction';
/** That line, and those of goose and dbmate with the same meaning. */
const DIRECTIVE =
  /^[ \t]*--\s*(tradewind:\s*no[ -]transaction|\+goose no transaction|migrate:up transaction:false)\s*$/im;

export function needsNoTransaction(sql: string): boolean {
  return DIRECTIVE.test(sql);
}

/** Says what a statement does to its transaction. */
export function controlOf({ words }: Statement): 'begin' | 'commit' | 'rollback' | undefined {
  if (/^(begin|start transaction)\b/.test(words)) return 'begin';
  const [, verb] = /^(commit|end|rollback|abort)( work| transaction)?( and( no)? chain)?$/.exec(words) ?? [];
  return (verb && (verb === 'commit' || verb === 'end' ? 'commit' : 'rollback')) || undefined;
}

/** Whether a statement only changes a setting for the rest of its file. */
export function isSetting({ words }: Statement): boolean {
  return /^(set (?!local |constraints |transaction )|reset |select (pg_catalog \. )?set_config \(.*false \)$)/.test(
    words,
  );
}

/**
 * Divides a migration into the parts that are each committed alone.
 * @param after a block from `begin` to `commit` stays whole in either case.
 */
export function toParts(statements: Statement[], after: 'each statement' | 'each commit'): Statement[][] {
  const parts: Statement[][] = [[]];
  let isInBlock = false;
  for (const statement of statements) {
    parts.at(-1)?.push(statement);
    const control = controlOf(statement);
    if (control) isInBlock = control === 'begin';
    if (!isInBlock && (control || after === 'each statement') && !isSetting(statement)) parts.push([]);
  }
  return parts.filter((part, at) => part.length > 0 || at === 0);
}

/** Whether a part names a value that an earlier part adds to an enum, which PostgreSQL allows only after a commit. */
export function usesNewEnumValue(parts: Statement[][]): boolean {
  return parts.some((part, at) =>
    part.some(({ words }) => {
      const value = /^alter type .* add value (?:if not exists )?('[^']*')/.exec(words)?.[1];
      return (
        value &&
        parts
          .slice(at + 1)
          .flat()
          .some((later) => later.text.includes(value) && !/^\w+ type /.test(later.words))
      );
    }),
  );
}
