import { proxyRequest } from '@tradewind/chassis/http/express/proxy.ts';
import type { Express, Request, Response } from 'express';
import type { PathPrefix } from '../http/path-prefix.ts';

/** Redirects `/` to the console. */
export function mountConsoleRedirect(app: Express, prefix: PathPrefix): void {
  app.get(/^\/$/, ({ headers, socket }: Request, response: Response) =>
    response.redirect(`${prefix.of({ headers, remote: socket.remoteAddress })}/console`),
  );
}

/**
 * Serves the console at `origin` under `/console`. It forwards the headers `host`, `origin` and `sec-fetch-site`,
 * because the console answers only to names of the local machine, and to its own page.
 */
export function mountConsoleProxy(app: Express, origin: string): void {
  app.use('/console', (incoming: Request, response: Response) => {
    const { host = '', accept = '*/*', origin: page, 'sec-fetch-site': site } = incoming.headers;
    const headers = {
      host,
      accept,
      ...(page !== undefined && { origin: page }),
      ...(site !== undefined && { 'sec-fetch-site': site }),
    };
    proxyRequest(incoming, response, { origin, name: 'The console', headers });
  });
}
