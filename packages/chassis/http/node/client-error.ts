import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { mapErrorToProblem } from '../map-error.ts';
import { Problem } from '../problem.ts';

// An import would read all exports of the module, and one of those loads Node's `fetch`.
const { STATUS_CODES, maxHeaderSize } = process.getBuiltinModule('node:http');

/** Responds to bytes that are not a valid request with a problem, and closes the connection. A server calls it as its listener. */
export function respondToClientError(this: Server | void, { code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
  if (code === 'ECONNRESET') socket.destroy();
  else refuseConnection(socket, toProblem(code, this));
}

function toProblem(code: string, server: Server | void): Problem {
  const unread = 'No request could be read.';
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return new Problem(
        'headers-too-large',
        `${unread} Its path and headers may have ${maxHeaderSize} bytes together.`,
      );
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new Problem(
        'request-too-slow',
        server
          ? `${unread} Its headers must arrive within ${server.headersTimeout / 1_000} s, and all of it within ${server.requestTimeout / 1_000} s.`
          : unread,
      );
    case 'HPE_INVALID_METHOD':
      return new Problem('malformed-http', `${unread} It does not begin with a method that Node.js knows.`);
    case 'HPE_INVALID_URL':
      return new Problem('malformed-http', `${unread} Its path has a character that must be percent-encoded.`);
    default:
      return new Problem('malformed-http', unread);
  }
}

/** Refuses a CONNECT request, which asks for a tunnel to another host. */
export function refuseTunnel(_: IncomingMessage, socket: Duplex): void {
  refuseConnection(socket, new Problem('method-not-allowed', 'This server is not a proxy for other hosts.'));
}

function refuseConnection(socket: Duplex, problem: Problem): void {
  if (!socket.writable) return void socket.destroy();
  const { status, headers, body } = mapErrorToProblem(problem).response;
  const all = {
    ...headers,
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
    connection: 'close',
  };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}`);
  socket.end([`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`, ...lines, '', String(body)].join('\r\n'));
}
