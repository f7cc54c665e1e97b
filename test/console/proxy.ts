import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A fault of a response: it never comes, it is a proxy's error page, or it breaks off in its body. */
type Fault = 'lost' | 'failed' | 'cut';

export interface TestProxy {
  /** The proxy's URL, including the prefix. */
  url: string;
  /** The faults of the next requests that begin with a text such as `GET /products`, one for each. */
  faults: Map<string, Fault[]>;
  /** The paths that were asked for outside of the prefix. */
  strays: string[];
  close(): void;
}

/**
 * Starts a proxy that serves `origin` under `prefix`. Like NGINX, it names the upstream in `Host`, and not the prefix.
 */
export async function startProxy(origin: string, prefix: string): Promise<TestProxy> {
  const faults = new Map<string, Fault[]>();
  const strays: string[] = [];
  const server = createServer((incoming, response) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(`${prefix}/`)) return void (strays.push(url), response.writeHead(404).end());
    const path = url.slice(prefix.length);
    const fault = [...faults].find(([start]) => `${method} ${path}`.startsWith(start))?.[1].shift();
    const outgoing = request(origin + path, { method, headers: { ...headers, host: new URL(origin).host } });
    outgoing.on('response', (answer) => relay(answer, response, fault)).on('error', () => response.destroy());
    incoming.pipe(outgoing);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`,
    faults,
    strays,
    close: () => server.close().closeAllConnections(),
  };
}

function relay(answer: IncomingMessage, response: ServerResponse, fault: Fault | undefined): void {
  if (fault === undefined) return void answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
  answer.resume();
  if (fault === 'failed') response.writeHead(502, { 'content-type': 'text/html' }).end('<h1>Bad Gateway</h1>');
  if (fault === 'cut') response.writeHead(200, answer.headers).write('{', () => response.destroy());
}
