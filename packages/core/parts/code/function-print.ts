import { digestOfData, Normaliser } from './normaliser.ts';
import { findChangedPiece, piecesOf, type Pieces } from './reached-code.ts';
import { analyseFunction, type Code } from './syntax.ts';

/** What a function does, without what a formatter, a linter, a compiler or a bundler may change. */
export interface Print {
  /** The digest of the function's own syntax tree. */
  shape: string;
  /** For each use of something from outside the function, the fields that are read of it, such as `.low` for `RATES.low`. */
  members: string[];
  /** All code that the function reaches. The stored prints of format 16 have only the two fields above. */
  pieces?: Pieces | undefined;
}

const prints = new WeakMap<object, Print>();

/** Computes the print of a function, once in a process. All functions without source, such as bound ones, have the same print. */
export function printOfFunction(code: Code): Print {
  return prints.getOrInsertComputed(code, () => ({ ...shapeOf(code), pieces: piecesOf(code) }));
}

function shapeOf(code: Code): Print {
  const analysed = analyseFunction(Function.prototype.toString.call(code));
  if (!analysed) return printOfData('no source');
  const normaliser = new Normaliser(analysed.variables);
  return { shape: digestOfData(normaliser.normalise(analysed.node)), members: normaliser.members };
}

/** Computes the print of a JSON value. */
export function printOfData(data: unknown): Print {
  return { shape: digestOfData(data), members: [] };
}

/**
 * Compares two prints.
 * @returns undefined if they are the same, the name of a helper that has changed, or else the empty text
 */
export function findDifference(before: Print, now: Print): string | undefined {
  if (before.pieces && now.pieces) return findChangedPiece(before.pieces, now.pieces);
  // A bundler turns `prices.RATES.low` into `RATES.low`, and a compiler does the reverse, so only the ends of members count.
  const agrees = (member: string, rival = '') => member.endsWith(rival) || rival.endsWith(member);
  const isSame = before.shape === now.shape && before.members.every((member, at) => agrees(member, now.members[at]));
  return isSame ? undefined : '';
}

/** Writes a print as one line, without the names of its helpers. */
export function lineOf({ shape, pieces }: Print): string {
  return pieces
    ? Object.values(pieces)
        .map(({ print }) => print)
        .join()
    : shape;
}
