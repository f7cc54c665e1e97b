import { proxyRequest } from '@tradewind/chassis/http/express/proxy.ts';
import type { Express, Request, Response } from 'express';

/**
 * Serves the console at `origin` under `/console`, and redirects `/` there. It forwards the headers `host` and `origin`,
 * because the console answers only to names of the local machine, and to its own page.
 */
export function mountConsoleProxy(app: Express, origin: string): void {
  app.get(/^\/$/, (_request: Request, response: Response) => response.redirect('/console'));
  app.use('/console', (incoming: Request, response: Response) => {
    const { host = '', accept = '*/*', origin: page } = incoming.headers;
    const headers = { host, accept, ...(page !== undefined && { origin: page }) };
    proxyRequest(incoming, response, { origin, name: 'The console', headers });
  });
}
