import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Manifest } from '@tradewind/engine/manifest.ts';

/** Each caller's requests are logged at most this often. */
const LOG_INTERVAL_MS = 60_000;

/** Warns of a system in which a token reaches all tenants by naming none. */
export function warnOfOmission(
  { name, tenants, platformRole }: Pick<Manifest, 'name' | 'tenants' | 'platformRole'>,
  { logger }: Pick<ServiceRuntime, 'logger'>,
): void {
  if (!tenants || platformRole !== undefined) return;
  const cure = `give the system ${name} a platformRole, which such a token then needs`;
  logger.warn(
    { code: 'declaration-doubtful' },
    `an operator's token that names no tenant reaches all tenants: ${cure}`,
  );
}

/** Decorates a verifier, so that the log names each caller who reaches all tenants by naming none. */
export function watchOmissions(
  tokens: TokenVerifier,
  { clock, logger }: Pick<ServiceRuntime, 'clock' | 'logger'>,
): TokenVerifier {
  const omissions = new LogThrottle(clock, LOG_INTERVAL_MS);
  return {
    async verify(token) {
      const caller = await tokens.verify(token);
      const who = caller.byOmission && formatCaller(caller);
      if (!who || !omissions.count(who)) return caller;
      logger.warn({ code: 'tenant-omitted', caller: who }, 'a token names no tenant, and so reaches all tenants');
      return caller;
    },
  };
}
