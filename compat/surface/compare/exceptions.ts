import { codeSpans, readTableRows } from '../markdown-tables.ts';
import { kinds, type Break, type Kind } from '../surface.ts';

const RELEASES = 'Programs of';
const PATTERNS = 'Reported as';

/** A break that is accepted, for one release. In `pattern`, `*` stands for any text. */
export interface Exception {
  release: string;
  kind: Kind;
  pattern: string;
}

export interface Verdict {
  breaks: Break[];
  excepted: Break[];
  /** Exceptions that match no break. */
  stale: Exception[];
}

export const EXCEPTION_PAGES = ['docs/reference/compatibility.md', 'compat/corrections.md'];

/**
 * Reads the exceptions from the tables of `EXCEPTION_PAGES`. A row without a pattern is only about behaviour.
 * @throws Error if a row names a release or a kind that does not exist, or has an empty cell besides its patterns
 */
export function parseExceptions(page: string, versions: string[]): Exception[] {
  const rows = readTableRows(page).filter(({ cells }) => RELEASES in cells);
  return rows.flatMap(({ cells }) => {
    const empty = Object.keys(cells).find((column) => column !== PATTERNS && !cells[column]);
    if (empty) throw new Error(`An exception has nothing under "${empty}": ${Object.values(cells).join(' | ')}`);
    return (cells[RELEASES] ?? '').split(/, */).flatMap((release) => {
      if (!versions.includes(release)) throw new Error(`An exception names ${release}, which is no release.`);
      return codeSpans(cells[PATTERNS]).map((pattern) => ({ release, kind: kindOf(pattern), pattern }));
    });
  });
}

function kindOf(pattern: string): Kind {
  const kind = kinds.find((each) => pattern.startsWith(`${each}: `));
  if (!kind) throw new Error(`The exception \`${pattern}\` must begin with a kind, such as "errors: ".`);
  return kind;
}

/** Describes a break without its release, as exceptions match it. */
export function describeBreak({ kind, what, how }: Break): string {
  return `${kind}: ${what}: ${how}`;
}

/**
 * Removes the listed exceptions from the breaks.
 * @param checked the kinds that were compared; an exception of another kind cannot be stale
 */
export function applyExceptions(found: Break[], exceptions: Exception[], checked: Kind[]): Verdict {
  const isExcepted = (each: Break) => exceptions.some((exception) => covers(exception, each));
  return {
    breaks: found.filter((each) => !isExcepted(each)),
    excepted: found.filter(isExcepted),
    stale: exceptions.filter(
      (exception) => checked.includes(exception.kind) && !found.some((each) => covers(exception, each)),
    ),
  };
}

function covers({ release, pattern }: Exception, found: Break): boolean {
  const pieces = pattern.split('*').map((piece) => piece.replaceAll(/[\\^$.+?()[\]{}|]/g, '\\$&'));
  return release === found.release && new RegExp(`^${pieces.join('.*')}$`).test(describeBreak(found));
}
