/** A user's file and its text. */
export type Source = readonly [file: string, text: string];

/** Matches `throw` and `reject(`, and the start of their operand. */
const THROW = /(?<![\w.'"`])(?:throw\b|(?:Promise\.)?reject\()\s*(?=([^]{0,120}))/g;
const COMMENT = /^\s*(\/\/|\/?\*)/;

interface Statement {
  place: string;
  operand: string;
}

/**
 * Finds where a value without a stack was thrown, such as a text or an object. Nothing records that, so the sources are
 * searched.
 * @param shown the value, as `errorMessage` shows it
 * @returns `certain` if exactly one literal fits the value; otherwise the `possible` places, each as `file:line`
 */
export function findThrow(shown: string, sources: Source[]): { certain?: string; possible: string[] } {
  const statements = sources.flatMap(listStatements);
  const fitting = statements.filter(({ operand }) => fits(operand, shown) === true);
  const unknown = statements.filter(({ operand }) => fits(operand, shown) === undefined);
  const possible = (fitting.length > 0 ? fitting : unknown).map(({ place }) => place);
  return fitting.length === 1 ? { certain: possible.join(), possible: [] } : { possible };
}

/** Lists the statements of a file that may throw something without a stack. A rethrow is left out. */
function listStatements([file, text]: Source): Statement[] {
  return [...text.matchAll(THROW)].flatMap(({ index, 1: operand = '' }) => {
    const lines = text.slice(0, index).split('\n');
    const [word] = /^\w+/.exec(operand) ?? [];
    const isRethrow = word !== undefined && new RegExp(`catch\\s*\\(\\s*${word}\\b`).test(text);
    const hasStack = /^(new\s+)?[\w.]*(Error|Refusal|Problem)\b/.test(operand);
    return isRethrow || hasStack || COMMENT.test(lines.at(-1) ?? '')
      ? []
      : { place: `${file}:${lines.length}`, operand };
  });
}

/** Whether a literal gives the value that is shown; undefined for an operand that is no literal. */
function fits(operand: string, shown: string): boolean | undefined {
  if (operand.startsWith(')')) return shown === 'undefined';
  const [, primitive] = /^(undefined|null|true|false|-?\d+)\b/.exec(operand) ?? [];
  if (primitive !== undefined) return shown === primitive;
  const [, text] = /^['"`]([^'"`$\\]+)/.exec(operand) ?? /^\{[^}]*\bmessage: *['"`]([^'"`$\\]+)/.exec(operand) ?? [];
  if (text !== undefined) return shown.startsWith(text);
  const [, key] = /^\{(?![^}]*\bmessage\b)\s*['"]?(\w+)/.exec(operand) ?? [];
  return key === undefined ? undefined : shown.startsWith(`{"${key}":`);
}
