import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { createEndpointHandler, type EndpointOptions } from '@restatedev/restate-sdk';
import { startRestate, type RestateConnection, type RestateServer } from './server.ts';

/** Handlers that are served in this process. */
interface Deployment {
  /** Calls a handler through the server, and returns its answer. @param key calls with the same key have one effect */
  call(path: string, body: unknown, key?: string): Promise<string>;
  /** Returns the number of unfinished calls, after waiting some time for it to reach 0. */
  countInFlight(): Promise<number>;
  close(): void;
}

/** Handlers served in this process, with the Restate server that calls them. */
export type RestateEndpoint = RestateServer & Deployment;

const CATCH_UP_MS = 10_000;

export async function serveHandlers(services: EndpointOptions['services'], folder: string): Promise<RestateEndpoint> {
  const server = await startRestate(folder);
  const deployment = await deployHandlers(services, server);
  return { ...server, ...deployment, stop: () => server.stop().finally(deployment.close) };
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
    async call(path, body, key) {
      const headers = { 'content-type': 'application/json', ...(key !== undefined && { 'idempotency-key': key }) };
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
    async countInFlight() {
      for (const until = performance.now() + CATCH_UP_MS; ;) {
        const [row] = await server.query<{ number: number }>(
          `select count(1) as number from sys_invocation where status <> 'completed'`,
        );
        if (row?.number === 0 || performance.now() > until) return row?.number ?? NaN;
      }
    },
    close: () => void handlers.close(),
  };
}
