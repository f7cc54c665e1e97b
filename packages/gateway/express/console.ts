import { proxyRequest } from '@tradewind/chassis/http/express/proxy.ts';
import { isLoopback } from '@tradewind/chassis/http/loopback.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Express, Request, Response } from 'express';
import type { PathPrefix } from '../http/path-prefix.ts';

/** Redirects `/` to the console. */
export function mountConsoleRedirect(app: Express, prefix: PathPrefix): void {
  app.get(/^\/$/, ({ headers, socket }: Request, response: Response) =>
    response.redirect(`${prefix.of({ headers, remote: socket.remoteAddress })}/console`),
  );
}

/** The headers by which the console recognises the local machine, its own page and its user. */
const FORWARDED = ['host', 'accept', 'origin', 'sec-fetch-site', 'x-console-secret'];

/**
 * Serves the console at `origin` under `/console`.
 * @param access `private` admits only connections from this machine or pod. In a cluster those are the port-forwards,
 *   which the Kubernetes API has authorised.
 */
export function mountConsoleProxy(app: Express, origin: string, access: 'private' | 'open'): void {
  app.use('/console', (incoming: Request, response: Response) => {
    if (access === 'private' && !isLoopback(incoming.socket.remoteAddress)) return refuse(response);
    const headers = Object.fromEntries(Object.entries(incoming.headers).filter(([name]) => FORWARDED.includes(name)));
    proxyRequest(incoming, response, { origin, name: 'The console', headers: { host: '', ...headers } });
  });
}

function refuse(response: Response): void {
  const detail = 'The console answers through kubectl port-forward only, unless the gateway has CONSOLE_ACCESS=open.';
  const { status, headers, body } = mapErrorToProblem(new Problem('forbidden', detail)).response;
  response.status(status).set(headers).send(body);
}
