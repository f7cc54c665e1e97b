import { crc32 } from 'node:zlib';
import type { Migration } from './files.ts';

/** The line by which a file says that it was edited on purpose after it ran. */
export const EDITED = '-- tradewind: edited';

/** A migration that has run. It has several names if it was renamed, so that each release finds its own. */
export interface Applied {
  names: string[];
  checksum: number;
}

export interface Plan {
  pending: Migration[];
  renamed: { from: Applied; to: string }[];
  /** The names of the migrations that were edited after they ran. */
  edited: string[];
  /** The migrations that have run, and that this release does not have. */
  unknown: Applied[];
}

/** Finds the migration that has run for each file: by its name and text, else by its text, else by its name. */
export function planMigrations(files: Migration[], applied: Applied[]): Plan {
  const open = new Map(files.map(([name, sql]) => [name, checksumOf(sql)]));
  const unknown = new Set(applied);
  const match = (by: { name?: true; text?: true }) =>
    [...open].flatMap(([to, checksum]) => {
      const from = [...unknown].find(
        (each) => (!by.name || each.names.includes(to)) && (!by.text || each.checksum === checksum),
      );
      if (!from) return [];
      unknown.delete(from);
      open.delete(to);
      return [{ from, to }];
    });
  match({ name: true, text: true });
  const [renamed, edited] = [match({ text: true }), match({ name: true })];
  // A file that a tool has just created has no statement yet, and must still run once it has one.
  const filled = files.filter(([, sql]) => essenceOf(sql) !== '');
  // A merge may bring a renamed file back under its old name too.
  const hasRun = ([name, sql]: Migration) =>
    applied.some(({ names, checksum }) => names.includes(name) && checksum === checksumOf(sql));
  return {
    pending: filled.filter((each) => open.has(each[0]) && !hasRun(each)),
    renamed,
    edited: filled
      .filter(([, sql]) => !sql.includes(EDITED))
      .map(([name]) => name)
      .filter((name) => edited.some(({ to }) => to === name)),
    unknown: [...unknown],
  };
}

/** Leaves out comments and white space, which a formatter or a checkout may change. */
function essenceOf(sql: string): string {
  return sql.replaceAll(/--.*|\s/g, '');
}

export function checksumOf(sql: string): number {
  return crc32(essenceOf(sql)) | 0;
}
