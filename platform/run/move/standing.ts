import type { MoveMark } from './ends.ts';
import type { MoveRecord } from './tables/move-record.ts';

/** How far a move has come. `move` identifies it; a move that has not begun has no id yet. */
export type Standing =
  | { type: 'copying'; move: string | undefined; unrecorded: string[] }
  /** The old database is marked. The hand-over of the new databases may be unfinished. */
  | { type: 'moved'; mark: MoveMark };

interface Observed {
  /** The identity of the old database's data. */
  source: string;
  mark: MoveMark | undefined;
  databases: { name: string; record: MoveRecord | undefined }[];
}

/**
 * Decides where a move stands, from the mark in the old database and the records in the new ones.
 * @throws Error in one line if they do not belong together
 */
export function judgeRecords({ source, mark, databases }: Observed): Standing {
  const foreign = databases.find(({ record }) => record && record.source !== source);
  if (foreign) throw new Error(`the new database ${foreign.name} has the data of another old database`);
  if (mark) {
    if (databases.every(({ record }) => record?.move === mark.move)) return { type: 'moved', mark };
    throw movedElsewhere(mark);
  }
  const live = databases.find(({ record }) => record?.handedOver);
  if (live)
    throw new Error(
      `the new database ${live.name} is in service since an earlier move, of which the old database has no mark: is that a restored copy?`,
    );
  const [move, other] = new Set(databases.flatMap(({ record }) => record?.move ?? []));
  if (other !== undefined) throw new Error('the new databases were filled by different moves; move to empty servers');
  return { type: 'copying', move, unrecorded: databases.filter(({ record }) => !record).map(({ name }) => name) };
}

export function movedElsewhere({ to, at }: MoveMark): Error {
  return new Error(`the system has moved to other servers than these: to ${to}, at ${at}`);
}
