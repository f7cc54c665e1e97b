const MAX_LENGTH = 300;
/** Matches a character as JSON or HTML escapes it by its number. */
const ESCAPE = /\\+u([\da-f]{4})|&#x([\da-f]{1,4});|&#(\d{1,4});/gi;

/**
 * Returns the body of a program's error as one short line.
 * @param personal the personal values of the request. Frameworks quote them escaped and in part, so each of their words is hidden.
 */
export function reasonIn(body: Buffer, personal: string[]): string {
  const known = personal.join('\n').toLowerCase();
  const text = toText(body.toString())
    .slice(0, 10 * MAX_LENGTH)
    .replaceAll(ESCAPE, (_, json?: string, hex = json, decimal?: string) =>
      String.fromCharCode(Number(decimal ?? `0x${hex}`)),
    )
    .replaceAll(/(?:\\+[nrt]|[\p{Cc}\p{Cf}])+/gu, ' ')
    .replaceAll(/[\p{L}\p{N}]{2,}/gu, (word) => (known.includes(word.toLowerCase()) ? '[hidden]' : word))
    .trim();
  return `${text.slice(0, MAX_LENGTH)}${text.length > MAX_LENGTH ? '…' : ''}`.toWellFormed();
}

/** FastAPI repeats the whole request as `input` of each fault, and an error page has more markup than words. */
function toText(body: string): string {
  try {
    return JSON.stringify(JSON.parse(body), (name, value: unknown) => (name === 'input' ? undefined : value));
  } catch {
    return /^\s*</.test(body) ? body.replaceAll(/(?:<[^<>]*>\s*)+/g, ' ') : body;
  }
}
