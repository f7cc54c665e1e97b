import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline, type Duplex } from 'node:stream';
import { hasBody } from './body.ts';

// An import would read all exports of the module, and one of those loads Node's `fetch`.
const http = process.getBuiltinModule('node:http');

/** A silent WebSocket stays open, so TCP must find out whether its client is still there. */
const PROBED_AFTER_MS = 60_000;

/** Whether a request asks for a WebSocket. One that offers another protocol, such as `h2c`, is an ordinary request. */
export function isHandshake(request: IncomingMessage): boolean {
  const { method, httpVersion, headers } = request;
  return (
    method === 'GET' && httpVersion === '1.1' && headers.upgrade?.toLowerCase() === 'websocket' && !hasBody(request)
  );
}

/**
 * Lets the handshakes of WebSockets take the way of all requests. The server must have `isHandshake` as its `shouldUpgradeCallback`.
 * @returns their open sockets, which the server no longer closes itself
 */
export function acceptHandshakes(server: Server): ReadonlySet<Socket> {
  const sockets = new Set<Socket>();
  server.on('upgrade', (request: IncomingMessage, socket: Socket, early: Buffer) => {
    sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)));
    const response = Object.assign(new http.ServerResponse(request), { shouldKeepAlive: false });
    try {
      response.assignSocket(socket);
    } catch {
      // The client has pipelined the handshake behind a request that is not answered yet.
      return void socket.destroy();
    }
    socket.unshift(early);
    socket.on('drain', () => response.emit('drain')).on('timeout', () => socket.destroy());
    server.emit(
      'request',
      request,
      response.once('finish', () => socket.destroySoon()),
    );
  });
  return sockets;
}

/** Answers a handshake with 101, and joins the client's socket with the other side. */
export function switchToWebSocket(response: ServerResponse, headers: Record<string, string>, other: Duplex): void {
  const { socket } = response.req;
  response.writeHead(101, { ...headers, connection: 'upgrade', upgrade: 'websocket' }).flushHeaders();
  pipeline(socket.setKeepAlive(true, PROBED_AFTER_MS), other, socket, () => {
    other.destroy();
    socket.destroySoon();
  });
}
