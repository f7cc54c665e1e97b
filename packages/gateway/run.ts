import { parseAddresses } from '@tradewind/balancer/discovery/address.ts';
import { signCallers } from '@tradewind/chassis/http/caller-proof.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { openPeers } from '@tradewind/host/peers.ts';
import type { ServiceResources } from '@tradewind/host/resources.ts';
import { runService, type RunOptions } from '@tradewind/host/run.ts';
import { openPostgresRateLimit } from '@tradewind/resilience/postgres/rate-limiter.ts';
import type { SharedRateLimit } from '@tradewind/resilience/rate-limiter.ts';
import type { Rate } from '@tradewind/resilience/token-buckets.ts';
import type { z } from 'zod';
import { databaseWaitOf, gatewayConfigOf, toGatewaySettings } from './config.ts';
import { openDirectory } from './directory/system/open.ts';
import { mountConsoleProxy, mountConsoleRedirect } from './express/console.ts';
import { frontOf, graceOf } from './express/front.ts';
import { ReplicaHints } from './http/replica-hints.ts';
import { gateway, type GatewayManifest } from './service.ts';
import { awaitKeys } from './tokens/await-keys.ts';
import { acceptsPlatformTokens, createTokenVerifier } from './tokens/system/open.ts';
import { openUpstreams } from './upstreams/system/open.ts';

type Settings = z.infer<ReturnType<typeof gatewayConfigOf>>;

/** Runs the gateway of a system as this process, as `runService` does. */
export function runGateway(
  manifest: GatewayManifest,
  env: Record<string, string | undefined>,
  options?: RunOptions,
): Promise<void> {
  return runService(
    {
      name: 'gateway',
      config: gatewayConfigOf(manifest),
      async open(settings, resources) {
        const limits = { ...toGatewaySettings(settings), databaseWaitMs: databaseWaitOf(settings, env) };
        const locate = (service: string) => parseAddresses(settings.ROUTES_SERVICE_URL.replaceAll('{name}', service));
        const http = await openPeers(settings, resources, locate);
        const ports = {
          http,
          wakeup: await openHints(settings, http.replicasOf, resources),
          directory: await openDirectory(manifest.routes, settings, resources),
          upstreams: await resources.open('upstreams', () => openUpstreams(manifest, env, resources.runtime)),
          tokens: createTokenVerifier(settings, resources.runtime, manifest),
          sharedRate: await openSharedRate(settings, limits.rate, resources),
        };
        const service = gateway(manifest, ports, resources.runtime, limits);
        // Only on Kubernetes do other gateways take the requests while this one is unready.
        return env['KUBERNETES_SERVICE_HOST'] ? awaitKeys(service, ports.tokens, resources.runtime.clock) : service;
      },
      front: (settings, door) => ({
        ...graceOf(databaseWaitOf(settings, env), settings),
        ...frontOf(door, settings, (app) => {
          // The console gives everyone a token with the role `operator`, so it is not served if callers need tokens of
          // an identity provider.
          if (!settings.CONSOLE_URL || acceptsPlatformTokens(settings)) return;
          mountConsoleRedirect(app, door.prefix);
          mountConsoleProxy(app, settings.CONSOLE_URL, settings.CONSOLE_ACCESS);
        }),
      }),
    },
    env,
    options,
  );
}

async function openHints(
  { CALLERS_SECRET: secret }: Settings,
  replicasOf: (service: string) => string[],
  resources: ServiceResources,
) {
  const { clock } = resources.runtime;
  const direct = await resources.open('HTTP', async () => createUndiciHttpClient({ clock }));
  const http = secret === undefined ? direct : signCallers(direct, secret);
  return resources.open('hints', async () => new ReplicaHints({ http, replicasOf, clock }));
}

/**
 * Opens the rate limit that all gateways share in a database. The gateway starts and serves even while that is down.
 */
async function openSharedRate(
  { RATE_LIMIT_DATABASE_URL: url }: Settings,
  rate: Rate,
  resources: ServiceResources,
): Promise<SharedRateLimit | undefined> {
  const { clock, logger } = resources.runtime;
  if (url === undefined) return undefined;
  const onChange = ({ status }: { status: string }): void =>
    logger.warn(
      { status },
      status === 'closed' ? 'gateways count requests together' : 'this gateway counts requests for itself',
    );
  return resources.open('PostgreSQL', () =>
    Promise.resolve(openPostgresRateLimit({ url, rate, clock, onChange, watch: resources.watch })),
  );
}
