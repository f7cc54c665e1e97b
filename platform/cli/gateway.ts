import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { readGatewayUrl } from '@tradewind/kubernetes/gateway-url.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { findPlatformUrl } from './one-database.ts';
import type { PlatformTarget } from './target.ts';
import type { CommandContext } from './terminal.ts';

/** A connection to the public API, to be closed after use. */
export interface GatewayConnection {
  origin: string;
  close(): Promise<void>;
}

/**
 * Opens a connection to the platform's gateway.
 * @throws Error in one line
 */
export async function openGateway(place: PlatformTarget, env: NodeJS.ProcessEnv): Promise<GatewayConnection> {
  if (place.type === 'folder') return { origin: place.platform.gateway, close: () => Promise.resolve() };
  if (place.type === 'environment') return { origin: readGatewayUrl(env), close: () => Promise.resolve() };
  if (place.type === 'database') {
    const origin = readGatewayUrl({ GATEWAY_URL: env.GATEWAY_URL || `http://localhost:${env.PORT || 8080}` });
    return { origin, close: () => Promise.resolve() };
  }
  const { openPortForward } = await import('@tradewind/kubernetes/kubectl/port-forward.ts');
  return openPortForward(place.cluster, 'gateway', 8080);
}

/**
 * Opens the issuer that signs the platform's tokens.
 * @throws Error in one line
 */
export async function openIssuer(place: PlatformTarget, context: CommandContext): Promise<LocalIssuer> {
  switch (place.type) {
    case 'folder': {
      const { openLocalIssuer } = await import('@tradewind/chassis/jose/issuer.ts');
      return openLocalIssuer({ folder: place.platform.folder, ...tokenIdentity, clock });
    }
    case 'environment':
      return (await import('@tradewind/kubernetes/token-issuer.ts')).openIssuerFromFile(context.env);
    case 'database': {
      const { openDatabaseIssuer } = await import('@tradewind/run/running-system/one-database/issuer.ts');
      return openDatabaseIssuer(await findPlatformUrl(context));
    }
    case 'kubernetes':
      return (await import('@tradewind/kubernetes/kubectl/token-issuer.ts')).openIssuerFromSecret(place.cluster);
  }
}
