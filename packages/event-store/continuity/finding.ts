import { z } from 'zod';
import type { Mismatch } from './compare.ts';

/** The result of comparing a store with its log. */
export type Finding =
  | { type: 'agreement' }
  | Mismatch
  /** The log does not answer. The database is provably the one that was last compared with it, or it is not. */
  | { type: 'same-database' | 'store-unchecked'; detail: string }
  /** The service's user may not read its own topic, as before an upgrade of its rights. */
  | { type: 'log-forbidden'; detail: string };

/** Why a service holds still. Each is a code of the store's errors. */
export type Hold = Mismatch['type'] | 'store-unchecked' | 'store-unavailable';

/** Settings of every service that has an event store. */
export const continuityConfig = {
  ON_LOG_MISMATCH: z
    .enum(['hold', 'serve'])
    .default('hold')
    .describe(
      'What the service does while its database lacks events of its log, or the log lacks what it has published, or a replaced database cannot be compared. With `serve` it goes on, and may do things twice',
    ),
};

export type OnLogMismatch = z.output<typeof continuityConfig.ON_LOG_MISMATCH>;

export function isMismatch(type: Finding['type'] | Hold | undefined): type is Mismatch['type'] {
  return type === 'store-behind-log' || type === 'log-behind-store';
}

/** Returns the finding that counts: a mismatch stands until the log has been read again. */
export function prevailing(before: Finding | undefined, found: Finding): Finding {
  const wasRead = found.type === 'agreement' || isMismatch(found.type);
  return before && isMismatch(before.type) && !wasRead ? before : found;
}

/** Decides whether a service holds still. */
export function decideHold({ type }: Finding, setting: OnLogMismatch): Hold | undefined {
  return setting === 'hold' && (isMismatch(type) || type === 'store-unchecked') ? type : undefined;
}

/** Words a hold as a reason for unreadiness. */
export function toUnreadyReason(hold: Hold): string {
  return isMismatch(hold) ? `${hold}: run tradewind recover` : hold;
}
