import { readFileSync } from 'node:fs';
import { parseAddresses } from '@tradewind/balancer/discovery/address.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import { createMultiIssuerVerifier } from '@tradewind/chassis/jose/multi-issuer.ts';
import type { RemoteKeysOptions } from '@tradewind/chassis/jose/remote-keys.ts';
import { createJoseTokenVerifier, type JoseTokenVerifierOptions } from '@tradewind/chassis/jose/token-verifier.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { openPeers } from '@tradewind/service-runner/peers.ts';
import { openPostgresRateLimit } from '@tradewind/resilience/postgres/rate-limiter.ts';
import type { SharedRateLimit } from '@tradewind/resilience/rate-limiter.ts';
import type { Rate } from '@tradewind/resilience/token-buckets.ts';
import { requireSetting } from '@tradewind/service-runner/config.ts';
import type { ServiceResources } from '@tradewind/service-runner/resources.ts';
import { runService, type RunOptions } from '@tradewind/service-runner/run.ts';
import type { z } from 'zod';
import { gatewayConfigOf, toGatewaySettings } from './config.ts';
import { openDirectory } from './directory/system/open.ts';
import { mountConsoleProxy, mountConsoleRedirect } from './express/console.ts';
import { createCors } from './express/cors.ts';
import { mountDocs } from './express/docs.ts';
import { gateway, type GatewayManifest } from './service.ts';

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
        const limits = toGatewaySettings(settings);
        const locate = (service: string) => parseAddresses(settings.ROUTES_SERVICE_URL.replaceAll('{name}', service));
        const ports = {
          http: await openPeers(settings, resources, locate),
          directory: await openDirectory(manifest.routes, settings, resources),
          tokens: createTokenVerifier(settings, resources.runtime),
          sharedRate: await openSharedRate(settings, limits.rate, resources),
        };
        return gateway(manifest, ports, resources.runtime, limits);
      },
      rewrite: ({ prefix }) => prefix.strip,
      mounts:
        (settings, { prefix }) =>
        (app) => {
          mountDocs(app, prefix);
          // The console gives everyone a token with the role `operator`, so it is not served if callers need tokens of
          // an identity provider.
          if (!settings.CONSOLE_URL || acceptsPlatformTokens(settings)) return;
          mountConsoleRedirect(app, prefix);
          mountConsoleProxy(app, settings.CONSOLE_URL, settings.CONSOLE_ACCESS);
        },
      middleware: (settings) => createCors(settings.CORS_ORIGINS ?? []),
    },
    env,
    options,
  );
}

/** Whether there is a second issuer: the platform's own beside an identity provider. */
function acceptsPlatformTokens(settings: Settings): settings is Settings & { OPERATIONS_JWKS_URL: string } {
  return settings.OPERATIONS_JWKS_URL !== undefined && settings.OPERATIONS_ISSUER !== settings.TOKENS_ISSUER;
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

function createTokenVerifier(settings: Settings, { clock, logger }: ServiceRuntime): TokenVerifier {
  const published = { maxStaleMs: settings.TOKENS_JWKS_KEPT_MS, logger };
  const claims = {
    id: settings.TOKENS_ID_CLAIM,
    role: settings.TOKENS_ROLE_CLAIM,
    customer: settings.TOKENS_CUSTOMER_ROLE,
    operator: settings.TOKENS_OPERATOR_ROLE,
    listener: settings.TOKENS_LISTENER_ROLE,
  };
  const own = createJoseTokenVerifier({
    keys: readKeysOption(settings, published),
    issuer: settings.TOKENS_ISSUER,
    audience: settings.TOKENS_AUDIENCE,
    claims,
    clock,
  });
  if (!acceptsPlatformTokens(settings)) return own;
  const { OPERATIONS_JWKS_URL: url, OPERATIONS_ISSUER: issuer, OPERATIONS_AUDIENCE: audience } = settings;
  return createMultiIssuerVerifier(own, {
    [issuer]: createJoseTokenVerifier({ keys: { url, ...published }, issuer, audience, clock }),
  });
}

function readKeysOption(
  settings: Settings,
  published: Omit<RemoteKeysOptions, 'url'>,
): JoseTokenVerifierOptions['keys'] {
  if (settings.TOKENS_JWKS_URL) return { url: settings.TOKENS_JWKS_URL, ...published };
  const file = requireSetting(settings, 'TOKENS_JWKS_FILE');
  try {
    return { jwks: JSON.parse(readFileSync(file, 'utf8')) as { keys: object[] } };
  } catch (cause) {
    throw configErrors.error('config-invalid', `TOKENS_JWKS_FILE: ${file} cannot be read as JSON`, { cause });
  }
}
