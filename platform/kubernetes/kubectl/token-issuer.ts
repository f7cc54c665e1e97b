import { createIssuerFromPem, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { kubectlJson, type Cluster } from '../kubectl.ts';

interface Secret {
  data?: Record<string, string>;
}

/**
 * Opens the platform's token issuer with the key in its Secret `identity`.
 * @throws Error in one line
 */
export async function openIssuerFromSecret(cluster: Cluster): Promise<LocalIssuer> {
  const { data = {} } = await kubectlJson<Secret>(cluster, ['get', 'secret', 'identity']);
  const text = (key: string) => (data[key] === undefined ? undefined : Buffer.from(data[key], 'base64').toString());
  return createIssuerFromPem(text('private.pem') ?? '', {
    issuer: text('issuer') ?? tokenIdentity.issuer,
    audience: text('audience') ?? tokenIdentity.audience,
    clock,
  });
}
