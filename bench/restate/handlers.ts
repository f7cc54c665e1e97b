import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { createEndpointHandler, type EndpointOptions } from '@restatedev/restate-sdk';
import type { RestateConnection } from './server.ts';

/** Handlers that are served in this process. */
interface Deployment {
  /** Calls a handler through the server, and returns its answer. */
  call(path: string, body: unknown): Promise<string>;
}

/** Serves handlers in this process, and registers them with a server that is running. */
export async function deployHandlers(
  services: EndpointOptions['services'],
  server: RestateConnection,
): Promise<Deployment> {
  const handlers = createServer(
    createEndpointHandler({
      services,
      logger: ({ level }, ...message) => {
        if (level === 'error') console.error(...message);
      },
    }),
  );
  await once(handlers.listen(0, '127.0.0.1'), 'listening');
  await server.register(`http://127.0.0.1:${(handlers.address() as AddressInfo).port}`);
  return {
    async call(path, body) {
      const headers = { 'content-type': 'application/json' };
      const { statusCode, body: reply } = await server.ingress.request({
        method: 'POST',
        path,
        headers,
        body: JSON.stringify(body),
      });
      const text = await reply.text();
      if (statusCode >= 300) throw new Error(`Restate answered ${statusCode} to ${path}: ${text}`);
      return text;
    },
  };
}
