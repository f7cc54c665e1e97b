import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { mapErrorToProblem } from '../map-error.ts';
import { Problem } from '../problem.ts';

// An import would read all exports of the module, and one of those loads Node's `fetch`.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

const PROBLEM_CODES: Record<string, string> = {
  HPE_HEADER_OVERFLOW: 'headers-too-large',
  ERR_HTTP_REQUEST_TIMEOUT: 'request-too-slow',
};

/** Responds to bytes that are not a valid request with a problem, and closes the connection. */
export function respondToClientError({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
  if (code === 'ECONNRESET') socket.destroy();
  else refuseConnection(socket, new Problem(PROBLEM_CODES[code] ?? 'malformed-http', 'No request could be read.'));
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
