import { readFile } from 'node:fs/promises';
import { createResolver } from '@tradewind/balancer/system/resolver.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import type { PublicRoute } from '@tradewind/core/http/public-route.ts';
import type { ServiceResources } from '@tradewind/host/resources.ts';
import { announcedRoutes } from '../announced-routes.ts';
import { parseListenerRoutes } from '../listener-routes.ts';
import { RouteDirectory, type Directory, type RouteSource } from '../route-directory.ts';

interface DirectoryConfig {
  ROUTES_FILE?: string | undefined;
  ROUTES_PODS?: string | undefined;
}

/** Opens the directory of discovered routes; undefined if the settings name no source of routes. */
export async function openDirectory(
  own: readonly PublicRoute[],
  { ROUTES_FILE: file, ROUTES_PODS: pods }: DirectoryConfig,
  resources: ServiceResources,
): Promise<Directory | undefined> {
  if (file === undefined && pods === undefined) return undefined;
  const { runtime } = resources;
  const { clock } = runtime;
  const http = await resources.open('HTTP', () => Promise.resolve(createUndiciHttpClient({ clock })));
  const sources = [
    ...(file === undefined ? [] : [listenersInFile(file)]),
    ...(pods === undefined ? [] : [announcedRoutes({ findOrigins: originsOf(pods), http, clock })]),
  ];
  const directory = await resources.open('routes', async () => {
    const opened = new RouteDirectory(own, sources, runtime);
    await opened.start();
    return opened;
  });
  return {
    get routes() {
      return directory.routes;
    },
    http,
  };
}

function listenersInFile(file: string): RouteSource {
  return async () => parseListenerRoutes(await readFile(file, 'utf8'));
}

/**
 * Returns a function that resolves the pods' DNS name to their origins.
 * @param pods `host:port`
 */
function originsOf(pods: string): () => Promise<string[]> {
  const poll = createResolver();
  const [host = '', port = ''] = pods.split(':');
  return async () => (await poll({ type: 'dns', host, port, tier: 0 })).map(({ origin }) => origin);
}
