import type { IncomingMessage } from 'node:http';
import { Problem } from '../problem.ts';

const ABSOLUTE = /^https?:\/\/([^/?#]*)(.*)$/i;
/**
 * Matches a host name or address, with or without a port. It has no comma, which would mean two joined `Host` headers.
 */
const AUTHORITY = /^(\[[\w:.%-]+\]|[\w.~%!$&'()*+;=-]+)(:\d*)?$/;

type RequestHead = Pick<IncomingMessage, 'url' | 'headers' | 'httpVersion'>;

/**
 * Checks what Node.js leaves unchecked of a request's head, and gives the request a target in the origin form. The host
 * of a target in the absolute form replaces the `Host` header (RFC 9112, 3.2.2).
 * @throws Problem `malformed-http` · `transfer-coding-unsupported`
 */
export function normalizeHead(request: RequestHead): void {
  const { url = '/', headers } = request;
  // Servers that read different hosts out of one request can be played off against each other (RFC 9112, 3.2).
  if (headers.host && !AUTHORITY.test(headers.host))
    throw new Problem('malformed-http', 'The Host header must name one host.');
  checkTransferCoding(request);
  if (url.startsWith('/')) return;
  const [, authority] = ABSOLUTE.exec(url) ?? [];
  if (authority === undefined) return;
  if (!AUTHORITY.test(authority))
    throw new Problem('malformed-http', 'The request target must name a host, and no user or password.');
  headers.host = authority;
  request.url = toOriginForm(url, authority);
}

/**
 * Returns the path and query of a target in the absolute form that names this host. Any other target stays as it is.
 */
export function toOriginForm(target: string, host: string | undefined): string {
  const [, authority, rest = ''] = ABSOLUTE.exec(target) ?? [];
  if (authority === undefined || authority.toLowerCase() !== host?.toLowerCase()) return target;
  return rest.startsWith('/') ? rest : `/${rest}`;
}

/**
 * Refuses any transfer coding but `chunked`. Node.js decodes only that, and would pass on a body that is still encoded
 * (RFC 9112, 6.1).
 */
function checkTransferCoding({ headers: { 'transfer-encoding': codings }, httpVersion }: RequestHead): void {
  if (codings === undefined) return;
  if (httpVersion === '1.0') throw new Problem('malformed-http', 'HTTP/1.0 has no Transfer-Encoding.');
  if (!/(^|[\s,])chunked$/i.test(codings))
    throw new Problem('malformed-http', 'The last transfer coding must be chunked.');
  if (!/^[\s,]*chunked$/i.test(codings))
    throw new Problem('transfer-coding-unsupported', 'The only transfer coding here is chunked.');
}
