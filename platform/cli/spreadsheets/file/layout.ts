import { readSample } from './csv-records.ts';

/** Where a file's table begins, and what separates its fields. */
export interface Layout {
  separator: string;
  /** The number of the header line. Any lines above it are a title. */
  line: number;
  names: string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/** The most title lines that may stand above the header. */
const MOST_LINES = 30;

/**
 * Finds the header line and the separator in the beginning of a file.
 * @param score rates how well a line names columns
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

/** Whether `one` is the better candidate for the header line: by its score, and on a tie by its non-empty fields. */
function isBetter(one: Layout & { score: number }, other: Layout & { score: number }): boolean {
  const filled = ({ names }: Layout) => names.filter((name) => name !== '').length;
  return one.score === other.score ? filled(one) > filled(other) : one.score > other.score;
}
