import { endToEndHeaders } from '@tradewind/chassis/http/end-to-end.ts';
import { proxyRequest } from '@tradewind/chassis/http/express/proxy.ts';
import type { Express, NextFunction, Request, Response } from 'express';

/**
 * Proxies the page's API requests to the gateway unchanged, which grants no more than their token does. This lets the
 * console work at its own port if the gateway does not serve it.
 * @param own whether this process serves a path itself.
 */
export function mountGatewayProxy(app: Express, gateway: string, own: (path: string) => boolean): void {
  const { host, pathname } = new URL(gateway);
  const prefix = pathname.replace(/\/$/, '');
  // A gateway that shows the console proxies unknown paths back to this process: without this they would go round in a circle.
  app.use('/console', (_request: Request, response: Response) => void response.sendStatus(404));
  app.use((incoming: Request, response: Response, next: NextFunction) => {
    if (own(incoming.path)) next();
    else {
      const headers = { ...endToEndHeaders(incoming.headers), host };
      proxyRequest(incoming, response, { origin: gateway, prefix, name: 'The gateway', headers });
    }
  });
}
