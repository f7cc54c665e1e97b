import { z } from 'zod';
import type { Mismatch } from './compare.ts';

/** The result of comparing a store with its log. */
export type Finding =
  | { type: 'agreement' }
  | Mismatch
  /** The database would give new events the positions of stored ones: see `DatabaseIdentity.reusesPositions`. */
  | { type: 'sequence-behind' }
  /**
   * The log does not answer. `same-database`: the database is provably the one that was last compared with the log.
   * `store-unchecked`: it may have been replaced.
   */
  | { type: 'same-database' | 'store-unchecked'; detail: string }
  /** The service's broker user may not read the service's own topic. */
  | { type: 'log-forbidden'; detail: string };

/** The reason why a service refuses requests and messages. Each value is also an error code of the store. */
export type Hold = Mismatch['type'] | 'store-unchecked' | 'store-unavailable';

/** Settings of every service that has an event store. */
export const continuityConfig = {
  ON_LOG_MISMATCH: z
    .enum(['hold', 'serve'])
    .default('hold')
    .describe(
      'What the service does while its database and its log disagree, or while a replaced database cannot be compared with the log. With `hold` it refuses work. With `serve` it goes on, and may do things twice',
    ),
};

export type OnLogMismatch = z.output<typeof continuityConfig.ON_LOG_MISMATCH>;

export function isMismatch(type: Finding['type'] | Hold | undefined): type is Mismatch['type'] {
  return type === 'store-behind-log' || type === 'log-behind-store';
}

/** Chooses between the previous finding and a new one. A mismatch stays in force while the log cannot be read. */
export function prevailing(before: Finding | undefined, found: Finding): Finding {
  const isCertain = found.type === 'agreement' || found.type === 'sequence-behind' || isMismatch(found.type);
  return before && isMismatch(before.type) && !isCertain ? before : found;
}

/** Returns the reason why the service must refuse work after this finding; undefined if it may serve. */
export function decideHold(finding: Finding, setting: OnLogMismatch): Hold | undefined {
  const { type } = finding;
  if ('isRecovering' in finding) return 'store-behind-log';
  // No setting lets the service go on here: each write would be lost to the log, and the cure takes a moment.
  if (type === 'sequence-behind') return 'store-behind-log';
  return setting === 'hold' && (isMismatch(type) || type === 'store-unchecked') ? type : undefined;
}

/** Returns the text that the readiness check shows while the service refuses work. */
export function toUnreadyReason(hold: Hold): string {
  return isMismatch(hold) ? `${hold}: run tradewind recover` : hold;
}
