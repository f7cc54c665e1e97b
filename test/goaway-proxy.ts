import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request as forward } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { certified } from './self-signed.ts';

const HOP_BY_HOP = /^(:|connection$|keep-alive$|transfer-encoding$|host$|authorization$)/;

/**
 * The TLS port of an API server, in front of one that speaks plain HTTP. Like kube-apiserver it prefers HTTP/2 and also
 * speaks HTTP/1.1. It asks a client to go away in the terms of either protocol: GOAWAY, or `Connection: close`.
 */
export class GoawayProxy {
  /** A folder with `token` and `ca.crt`, as a pod has it. */
  readonly account = mkdtempSync(path.join(tmpdir(), 'account-'));
  /** The proxy tells the client to go away after every this many requests. */
  goAwayEvery = Infinity;
  sentAway = 0;
  connections = 0;
  /** The header `Authorization` of each request. */
  readonly authorizations: (string | undefined)[] = [];
  readonly #sockets = new Set<Socket>();
  #server: Http2SecureServer | undefined;

  /**
   * Starts the proxy.
   * @returns its URL
   */
  async start(upstream: string, host = '127.0.0.1'): Promise<string> {
    const { ca, cert, key } = await certified(host);
    writeFileSync(path.join(this.account, 'ca.crt'), ca);
    writeFileSync(path.join(this.account, 'token'), 'first\n');
    const server = createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => {
      this.#pass(request, response, upstream);
    });
    server.on('connection', (socket: Socket) => {
      this.connections += 1;
      this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)));
    });
    this.#server = server;
    await once(server.listen(0, host), 'listening');
    return `https://${host.includes(':') ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`;
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server?.close();
    rmSync(this.account, { recursive: true, force: true });
  }

  #pass(request: Http2ServerRequest, response: Http2ServerResponse, upstream: string): void {
    if (this.authorizations.push(request.headers.authorization) % this.goAwayEvery === 0) {
      this.sentAway += 1;
      if (request.httpVersionMajor === 2) request.stream.session?.close();
      else response.setHeader('connection', 'close');
    }
    const options = { method: request.method, headers: endToEnd(request.headers) };
    const passed = forward(`${upstream}${request.url}`, options, (answer) => {
      response.writeHead(answer.statusCode ?? 502, endToEnd(answer.headers));
      response.write(''); // Sends the headers of a watch before its first event.
      answer.on('error', () => response.destroy()).pipe(response);
    });
    passed.on('error', () => response.destroy());
    response.on('close', () => passed.destroy());
    request.pipe(passed);
  }
}

function endToEnd<Value>(headers: Record<string, Value>): Record<string, Value> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.test(name)));
}
