import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Service } from '@tradewind/chassis/service.ts';

/** After this long the gateway serves without keys, since its open routes and its webhooks need none. */
const MAX_WAIT_MS = 120_000;

/** Keeps a new gateway unready until it has the issuer's keys, so that it does not replace a pod that can verify tokens. */
export function awaitKeys<Gateway extends Pick<Service, 'unreadyReasons'>>(
  gateway: Gateway,
  tokens: TokenVerifier,
  clock: Clock,
): Gateway {
  let until = clock.elapsed() + MAX_WAIT_MS;
  return {
    ...gateway,
    async unreadyReasons() {
      if (clock.elapsed() < until && (await tokens.loadKeys?.()) === false)
        return ["the token issuer's keys cannot be fetched yet"];
      until = -Infinity;
      return gateway.unreadyReasons();
    },
  };
}
