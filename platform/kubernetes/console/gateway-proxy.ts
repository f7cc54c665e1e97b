import { endToEndHeaders } from '@tradewind/chassis/http/end-to-end.ts';
import { proxyRequest } from '@tradewind/chassis/http/express/proxy.ts';
import type { Express, NextFunction, Request, Response } from 'express';

/**
 * Proxies the page's API requests to the gateway unchanged, so they have only the rights of their own token. This lets
 * the console work at its own port if the gateway does not serve the console.
 * @param own whether this process serves a path itself.
 */
export function mountGatewayProxy(app: Express, gateway: string, own: (path: string) => boolean): void {
  const { host, pathname } = new URL(gateway);
  const prefix = pathname.replace(/\/$/, '');
  // A gateway that serves the console proxies /console/* to this process, so an unknown path there must end in a 404:
  // proxied to the gateway, it would loop.
  app.use('/console', (_request: Request, response: Response) => void response.sendStatus(404));
  app.use((incoming: Request, response: Response, next: NextFunction) => {
    if (own(incoming.path)) next();
    else {
      const headers = { ...endToEndHeaders(incoming.headers), host };
      proxyRequest(incoming, response, { origin: gateway, prefix, name: 'The gateway', headers });
    }
  });
}
