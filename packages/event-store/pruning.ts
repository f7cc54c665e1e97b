import type { Clock } from '@tradewind/chassis/clock.ts';
import { DEFAULT_KEYS_KEPT } from '@tradewind/chassis/http/keys-kept.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { readDuration, toMilliseconds } from '@tradewind/messages/duration.ts';
import { z } from 'zod';
import type { EventStore } from './port.ts';

export interface PruningSettings {
  /** How long a response is kept under its idempotency key. Default 24 h. */
  responseRetentionMs: number;
  /** How long the id of a handled message is kept: longer than any broker delivers it again. Default 7 days. */
  inboxRetentionMs: number;
  /** The interval between two prunings. Default 10 minutes. */
  intervalMs: number;
  /** Returns the time from which inbox rows must stay for the default time, although `inboxRetentionMs` is shorter. */
  readLogStart?(): Promise<number>;
}

type PrunedStore = Pick<EventStore, 'prune' | 'readClock'>;

const HOUR_MS = 3_600_000;
export const INBOX_RETENTION_MS = 7 * 24 * HOUR_MS;
const DEFAULTS: PruningSettings = {
  responseRetentionMs: toMilliseconds(DEFAULT_KEYS_KEPT, 'the default'),
  inboxRetentionMs: INBOX_RETENTION_MS,
  intervalMs: HOUR_MS / 6,
};

/** Settings of every service that has an event store. */
export const pruningConfig = {
  IDEMPOTENCY_KEYS_KEPT: z
    .string()
    .refine((text) => {
      const ms = readDuration(text) ?? 0;
      return ms >= HOUR_MS / 60 && ms <= 3_650 * 24 * HOUR_MS;
    }, 'must be a time from 1m to 3650d, such as 36h or 7d')
    .default(DEFAULT_KEYS_KEPT)
    .describe(
      'How long the answer to a request is kept under its `Idempotency-Key`, from `1m` to `3650d`. After that, the same key has a second effect',
    ),
};

/** Returns a service's settings. A log with a short retention delivers nothing again after that time. */
export function pruningFor(keysKept: string, retention: { periodMs: number; passMs: number }): PruningSettings {
  return {
    responseRetentionMs: readDuration(keysKept) ?? DEFAULTS.responseRetentionMs,
    inboxRetentionMs: Math.min(DEFAULTS.inboxRetentionMs, 2 * retention.periodMs),
    intervalMs: Math.min(DEFAULTS.intervalMs, retention.passMs),
  };
}

/** Deletes old inbox rows and responses at an interval. Several replicas may do so at once. */
export function startPruning(
  { store, clock, logger }: { store: PrunedStore; clock: Clock; logger: Logger },
  settings: Partial<PruningSettings> = {},
): Stoppable {
  const { responseRetentionMs, inboxRetentionMs, intervalMs, readLogStart } = { ...DEFAULTS, ...settings };
  const prune = async () => {
    // A clock that is ahead would forget keys and messages that can still come again.
    const now = Math.min(clock.now(), (await store.readClock?.()) ?? Infinity);
    const logStart = readLogStart && inboxRetentionMs < INBOX_RETENTION_MS ? await readLogStart() : now;
    const inbox = Math.min(now - inboxRetentionMs, Math.max(logStart, now - INBOX_RETENTION_MS));
    await store.prune({ inbox, answers: now - responseRetentionMs });
  };
  return startJob(clock, {
    pausesFirst: true,
    everyMs: intervalMs,
    rests: false,
    run: prune,
    onError: (err) => logger.warn({ err }, 'old inbox rows and responses stay until the next round'),
  });
}
