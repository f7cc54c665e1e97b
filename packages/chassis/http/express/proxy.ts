import { request as ask, type OutgoingHttpHeaders } from 'node:http';
import { pipeline } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import type { Request, Response } from 'express';
import { endToEndHeaders } from '../end-to-end.ts';

const ANSWER_TIMEOUT_MS = 30_000;

export interface ProxyTarget {
  /** The target's origin, such as `http://console:8080`. The request itself cannot choose another host. */
  origin: string;
  /** A prefix for the request's path, such as `/shop`. */
  prefix?: string;
  /** Name for the error message when the target does not answer. */
  name: string;
  headers: OutgoingHttpHeaders;
}

/**
 * Forwards a request with its path and query unchanged, and streams the response back. A request target that is no path
 * (`//host/`, `http://host/`) gets a 400.
 */
export function proxyRequest(incoming: Request, response: Response, target: ProxyTarget): void {
  const { origin, prefix = '', name, headers } = target;
  const { method, originalUrl } = incoming;
  if (!/^\/(?!\/)/.test(originalUrl))
    return void response.status(400).type('text/plain').send('The request target must be a path.\n');
  const outgoing = ask(
    { ...urlToHttpOptions(new URL(origin)), path: prefix + originalUrl, method, headers, timeout: ANSWER_TIMEOUT_MS },
    (answer) => {
      response.writeHead(answer.statusCode ?? 502, endToEndHeaders(answer.headers));
      pipeline(answer, response, () => undefined); // If the target's response breaks off, so does the proxied one.
    },
  );
  outgoing.on('timeout', () => outgoing.destroy());
  outgoing.on('error', () => {
    if (!response.headersSent)
      response.status(503).set('retry-after', '1').type('text/plain').send(`${name} does not answer.\n`);
    else response.destroy();
  });
  response.on('close', () => outgoing.destroy());
  incoming.pipe(outgoing);
}
