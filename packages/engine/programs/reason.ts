const MAX_LENGTH = 300;

/**
 * Returns the body of a program's error as one short line. Personal values are hidden later by their whole text, so JSON's escapes
 * are undone, and the line does not end within a text of the request.
 */
export function reasonIn(body: Buffer, request: string): string {
  const text = toText(body.toString()).trim();
  let end = MAX_LENGTH;
  JSON.parse(request, (_, sent: unknown) => {
    const at = typeof sent === 'string' ? text.lastIndexOf(sent, end - 1) : -1;
    if (at >= 0 && at + String(sent).length > end) end = at;
  });
  return `${text.slice(0, end)}${text.length > end ? '…' : ''}`.replaceAll(/[\p{Cc}\p{Cf}\p{Cs}]+/gu, ' ');
}

/** FastAPI repeats the whole request as `input` of each fault, and an error page has more markup than words. */
function toText(body: string): string {
  try {
    return JSON.stringify(JSON.parse(body), (name, value: unknown) => (name === 'input' ? undefined : value));
  } catch {
    return /^\s*</.test(body) ? body.replaceAll(/(?:<[^<>]*>\s*)+/g, ' ') : body;
  }
}
