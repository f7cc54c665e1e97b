import type { Health } from '@tradewind/chassis/http/health.ts';

/** Tells clients which services are unready, but not why. The admin port tells that, and so does an operator's token. */
export function toPublicHealth(health: Health): Health {
  const withoutCause = (reason: string) => reason.replace(/: .*/s, ': unready');
  return { ...health, unreadyReasons: async () => [...new Set((await health.unreadyReasons()).map(withoutCause))] };
}
