import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Duplicate } from './levels.ts';
import type { Reservations } from './reservations.ts';

/** Each level of a commit takes a lock in PostgreSQL, which has room for a few thousand. */
const STREAMS_A_COMMIT = 100;

export interface Outcome {
  streams: string[];
  duplicates: Duplicate[];
  /** The streams whose values could not be computed. */
  unreadable: string[];
}

/** Reserves the values that stored aggregates have now, frees their former ones, and logs what a person must settle. */
export async function reserveStored(
  streams: string[],
  reservations: Reservations,
  { store, runtime }: PartContext,
): Promise<Outcome> {
  const outcome: Outcome = { streams, duplicates: [], unreadable: [] };
  const commit = async (some: string[]) => {
    const readings = await reservations.read(some);
    const all = readings.flatMap(({ digests }) => Object.values(digests));
    const { levels, duplicates } = await reservations.plan(readings, all);
    if (levels.length > 0) await store.append([], { levels });
    outcome.duplicates.push(...duplicates);
  };
  const reserve = async (some: string[]): Promise<void> => {
    try {
      await retryOnConflict(runtime, () => commit(some));
    } catch (err) {
      if (isOutage(err)) throw err;
      if (some.length === 1) return skip(some, err);
      for (const stream of some) await reserve([stream]);
    }
  };
  const skip = ([stream = '']: string[], err: unknown) => {
    outcome.unreadable.push(stream);
    const text = `the unique values of ${stream} cannot be computed, so others can take them; the next start tries again`;
    runtime.logger.warn({ code: 'unique-unreadable', stream, err }, text);
  };
  for (let at = 0; at < streams.length; at += STREAMS_A_COMMIT) await reserve(streams.slice(at, at + STREAMS_A_COMMIT));
  for (const each of outcome.duplicates)
    runtime.logger.warn({ code: 'unique-duplicate', ...each }, describeDuplicate(each));
  return outcome;
}

export function describeDuplicate({ field, streams }: Duplicate): string {
  return `${streams.join(' and ')} have the same ${field}, which is to be unique: change it for all but one`;
}

/** A missing key concerns one person, and must not hold up the others. */
function isOutage(error: unknown): boolean {
  return error instanceof CodedError && error.canRetry && error.code !== 'personal-key-unavailable';
}
