import type { ServerResponse } from 'node:http';
import { Duplex, pipeline, type Readable } from 'node:stream';
import type { RawResponse } from '../raw.ts';
import { switchToWebSocket } from './upgrade.ts';

/** Up to this size, head and body go out in one piece. */
const ONE_WRITE_BYTES = 8 * 1024;
const EXPOSE = 'access-control-expose-headers';
const ALWAYS_READABLE = /^(access-control-.*|cache-control|content-(type|length)|x-content-type-options)$/;

/**
 * Writes a response.
 * @param last closes the connection afterwards
 * @param maxWaitMs a client that reads nothing of a large response for this long is cut off
 */
export function sendResponse(response: ServerResponse, answer: RawResponse, last: boolean, maxWaitMs = 60_000): void {
  const { status, body, rest } = answer;
  if (response.destroyed || response.headersSent) return void rest?.destroy();
  // An application's middleware may have set cookies of its own.
  if (answer.cookies) response.appendHeader('set-cookie', answer.cookies);
  if (status === 101 && rest instanceof Duplex) return switchToWebSocket(response, answer.headers, rest);
  response.writeHead(status, toLines(toHeaders(response, answer, last), answer.repeated));
  if (rest) {
    response.setTimeout(maxWaitMs, () => response.destroy());
    sendPieces(response, body, rest);
  } else sendWhole(response, body);
}

function sendWhole(response: ServerResponse, body: RawResponse['body']): void {
  if (typeof body !== 'string' && body.length <= ONE_WRITE_BYTES) response.end(body.toString('latin1'), 'latin1');
  else response.end(body);
}

function toHeaders(response: ServerResponse, answer: RawResponse, last: boolean): Record<string, string> {
  const { headers } = answer;
  let all: Record<string, string> = last ? { ...headers, connection: 'close' } : headers;
  const varies = response.getHeader('vary'); // Middleware such as CORS may already have set `Vary`.
  if (typeof varies === 'string' && headers['vary'] !== undefined)
    all = { ...all, vary: `${varies}, ${headers['vary']}` };
  const exposed = response.getHeader(EXPOSE);
  if (typeof exposed === 'string') all = { ...all, [EXPOSE]: exposeAll(exposed, headers) };
  if (headers['content-length'] === undefined && response.req.method !== 'HEAD' && hasLength(answer))
    all = { ...all, 'content-length': String(Buffer.byteLength(answer.body)) };
  return all;
}

/** Lets the scripts of an origin that CORS allows read each header of the answer. */
function exposeAll(exposed: string, headers: Record<string, string>): string {
  const names = [exposed, headers[EXPOSE] ?? '', ...Object.keys(headers).filter((name) => !ALWAYS_READABLE.test(name))];
  const listed = names
    .join()
    .split(/[\s,]+/)
    .filter(Boolean);
  return [...new Map(listed.toReversed().map((name) => [name.toLowerCase(), name])).values()].sort().join();
}

function toLines(
  headers: Record<string, string>,
  repeated: RawResponse['repeated'],
): Record<string, string | string[]> {
  if (!repeated && headers['content-disposition'] === undefined) return headers;
  // Browsers read only one challenge of a joined `WWW-Authenticate`.
  const unchanged = Object.entries(repeated ?? {}).filter(([name, lines]) => headers[name] === lines.join(', '));
  // Node takes a `Content-Disposition` for UTF-8 if it follows the length, so the length comes last.
  const { 'content-length': length, ...others } = headers;
  return { ...others, ...Object.fromEntries(unchanged), ...(length !== undefined && { 'content-length': length }) };
}

function hasLength({ status, rest }: RawResponse): boolean {
  return !rest && status !== 204 && status !== 304;
}

/** Streams a response. If `rest` breaks off, so does the connection: the client must not take a part for the whole. */
function sendPieces(response: ServerResponse, first: RawResponse['body'], rest: Readable): void {
  // Node writes the head in UTF-8 if it flushes it alone or with a string, which would encode each byte above 127 again.
  response.write(typeof first === 'string' ? Buffer.from(first) : first);
  if (response.req.method === 'HEAD') response.flushHeaders();
  pipeline(rest, response, () => undefined);
}
