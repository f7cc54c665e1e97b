import { actAs } from '@tradewind/chassis/acting.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import { settleAll } from '@tradewind/chassis/settle-all.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { SYSTEM, UNKNOWN } from '@tradewind/messages/principal.ts';
import type { LogRecord } from '../port.ts';
import { recordName } from './parking-cache.ts';
import type { Parking } from './parking.ts';
import type { ParkedRecord } from './port.ts';
import { isOutage } from './redelivery.ts';
import { TakeUp, type Unread } from './take-up.ts';

interface RedriverOptions {
  parking: Parking;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** How often the redriver checks for requests. Default 1 s. */
  everyMs?: number;
  /** Default `drop`. */
  unread?: Unread;
  handle(record: LogRecord): Promise<void>;
}

/** The number of keys that are redriven concurrently, and how long their claims last. */
const MAX_KEYS_IN_FLIGHT = 16;
const CLAIM_MS = 30_000;

/**
 * Handles parked records again, on request and as `TakeUp` decides: those of a key in order, one at a time, while new records of the key queue
 * behind them. The resulting events name the principal who asked for the redrive. Several replicas may run a redriver.
 */
export function startRedriver({
  parking,
  clock,
  random,
  logger,
  everyMs = 1_000,
  unread = 'drop',
  handle,
}: RedriverOptions): Stoppable {
  const holder = random.id();
  const { lot, group } = parking;
  const takeUp = new TakeUp(parking, { clock, logger, unread });

  async function again(parked: ParkedRecord): Promise<void> {
    const { id, key, code } = parked;
    const failure = await parking.handleWithRetries(toLogRecord(parked), handle);
    if (failure) {
      parking.noteFailure(parked);
      return lot.fail(group, id, { ...failure, attempts: parked.attempts + failure.attempts });
    }
    await lot.markHandled(group, id);
    logger[parked.redrivenBy?.authtype === SYSTEM.authtype ? 'info' : 'warn'](
      { group, key, record: recordName(parked), code, ...messageFields(parked.envelope) },
      'a parked record was handled',
    );
  }

  async function round(signal: AbortSignal): Promise<void> {
    const standing = await parking.refresh();
    await parking.declareReads();
    const wanted = (await takeUp.round(standing)) || standing.wanted;
    while (wanted && !signal.aborted) {
      const claimed = await lot.claim(group, holder, { ttlMs: CLAIM_MS, limit: MAX_KEYS_IN_FLIGHT });
      if (claimed.length === 0) return;
      await settleAll(claimed.map((parked) => actAs(parked.redrivenBy ?? UNKNOWN, () => again(parked))));
    }
  }

  const job = startJob(clock, {
    kind: 'parking',
    everyMs,
    run: round,
    onError: (err) => logger[isOutage(err) ? 'info' : 'warn']({ err, group }, 'parked records cannot be redriven yet'),
  });
  return {
    async stop() {
      await job.stop();
      // If this fails, the others stop waiting for this process by themselves.
      await parking.leave().catch(() => undefined);
    },
  };
}

function toLogRecord({ topic, partition, offset, envelope, takenAt }: ParkedRecord): LogRecord {
  return { topic, partition, offset, key: envelope.partitionkey, envelope, at: takenAt };
}
