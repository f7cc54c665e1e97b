import { readSample } from './csv-records.ts';

/** Where a file's table begins, and what separates its fields. */
export interface Layout {
  separator: string;
  /** Line of the names of the columns; what stands above is a title. */
  line: number;
  names: string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/** Of a title above the names. */
const MOST_LINES = 30;

/**
 * Finds the line that names the columns in the beginning of a file, whatever separates them.
 * @param score how well a line names them
 * @returns undefined for a file without text.
 */
export function findLayout(head: Buffer, score: (names: string[]) => number): Layout | undefined {
  const candidates = SEPARATORS.flatMap((separator) =>
    readSample(head, { separator })
      .slice(0, MOST_LINES)
      .map(({ line, fields }) => ({ separator, line, names: fields, score: score(fields) })),
  );
  const best = candidates.reduce<(typeof candidates)[number] | undefined>(
    (found, each) => (found && !isBetter(each, found) ? found : each),
    undefined,
  );
  return best && { separator: best.separator, line: best.line, names: best.names };
}

/** Where no line names a column, the one with most fields is taken for the heading. */
function isBetter(one: Layout & { score: number }, other: Layout & { score: number }): boolean {
  const filled = ({ names }: Layout) => names.filter((name) => name !== '').length;
  return one.score === other.score ? filled(one) > filled(other) : one.score > other.score;
}
