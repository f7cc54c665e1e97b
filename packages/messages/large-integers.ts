import { asRecord } from './as-record.ts';

const LARGE = /^-?[1-9]\d{15,}$/;

/** Whether a text is an integer that would come out with other digits if it were read as a number. */
export function losesDigits(text: unknown): text is string {
  return typeof text === 'string' && LARGE.test(text) && String(Number(text)) !== text;
}

/** Works like `JSON.parse`, but gives an integer that a number cannot hold as the text of its digits. */
export function parseExactJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value: unknown, token?: { source?: string }) => {
    const digits = typeof value === 'number' && toDigits(token?.source ?? '');
    return losesDigits(digits) ? digits : value;
  });
}

/** Returns the digits of a number that is written with all of them, also as `12.0` or `1.2e1`. */
function toDigits(written: string): string | undefined {
  const [, whole = '', decimals = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e\+?(\d+))?$/i.exec(written) ?? [];
  const [moved, rest] = [decimals.slice(0, Number(exponent)), decimals.slice(Number(exponent))];
  return moved.length === Number(exponent) && Number(rest) === 0 ? whole + moved : undefined;
}

export const TOO_LARGE = 'A number cannot hold this integer exactly: the field needs the schema int64.';

/** Returns the message of a schema's issue, or a better one if `parseExactJson` has kept a large integer from that field. */
export function explainIssue(
  issue: { message: string; path: PropertyKey[]; expected?: unknown },
  input: unknown,
): string {
  const value = issue.path.reduce((inner, step) => asRecord(inner)[String(step)], input);
  return issue.expected === 'number' && losesDigits(value) ? TOO_LARGE : issue.message;
}

/** Returns the path of an integer that a schema has rounded, as `z.coerce.number()` would. */
export function findRounded(input: unknown, output: unknown): string[] | undefined {
  if (typeof output === 'number') return !Number.isSafeInteger(output) && losesDigits(input) ? [] : undefined;
  if (input === output || typeof output !== 'object') return undefined;
  for (const name of Array.isArray(output) ? output.keys() : Object.keys(output ?? {})) {
    const inner = findRounded(asRecord(input)[name], asRecord(output)[name]);
    if (inner) return [String(name), ...inner];
  }
  return undefined;
}

/** Lists what the large integers of a text turn into when they are read as numbers, unless the text has those digits too. */
export function listRoundings(text: string): string[] {
  const written = new Set(text.match(/(?<![\w.])\d{16,20}(?![\w.])/g));
  return [...written]
    .flatMap((each) => [String(Number(each)), String(BigInt(Number(each)))])
    .filter((each) => LARGE.test(each) && !written.has(each));
}
