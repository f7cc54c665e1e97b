import { Problem, type ProblemKinds } from './problem.ts';

interface CursorFormat<Position> {
  write(position: Position): string;
  /**
   * Parses a position.
   * @returns undefined for text that `write` does not produce
   */
  read(text: string): Position | undefined;
}

export interface CursorCodec<Position> {
  encode(position: Position): string;
  /**
   * Decodes a cursor into a position.
   * @throws Problem `cursor-invalid`
   */
  decode(cursor: string): Position;
}

/** The problems of routes that paginate by a cursor. */
export const cursorProblems: ProblemKinds = {
  'cursor-invalid': {
    status: 422,
    title: 'The cursor is not one of ours',
    help: 'Send a cursor as it came in `nextCursor`, or none.',
  },
};

/**
 * Creates a codec for opaque pagination cursors. A cursor only says where the next page begins, so it needs no
 * signature.
 */
export function createCursorCodec<Position>({ write, read }: CursorFormat<Position>): CursorCodec<Position> {
  const encode = (position: Position) => Buffer.from(write(position)).toString('base64url');
  return {
    encode,
    decode(cursor) {
      const position = read(Buffer.from(cursor, 'base64url').toString());
      if (position !== undefined && encode(position) === cursor) return position;
      throw new Problem('cursor-invalid', 'Send a cursor as it came in `nextCursor`, or none.');
    },
  };
}
