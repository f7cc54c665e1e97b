import type { Clock } from '@tradewind/chassis/clock.ts';
import { logErrors } from '@tradewind/log/port.ts';
import type { StoreAndLog } from './compare.ts';

/** A broker that has just started may answer before it knows its topics. */
const MAX_WAIT_MS = 5_000;

/** Wraps a log so that `topic-unknown` is reported as `log-unavailable` until it has lasted for `MAX_WAIT_MS`. */
export function withTopicGrace(log: StoreAndLog['log'], clock: Clock): StoreAndLog['log'] {
  let unknownSince: number | undefined;
  return {
    read: (...all) => log.read(...all),
    async ends(topic) {
      try {
        const ends = await log.ends(topic);
        unknownSince = undefined;
        return ends;
      } catch (error) {
        unknownSince = logErrors.is(error, 'topic-unknown') ? (unknownSince ?? clock.elapsed()) : undefined;
        if (unknownSince === undefined || clock.elapsed() - unknownSince >= MAX_WAIT_MS) throw error;
        throw logErrors.error('log-unavailable', `the broker does not know ${topic} yet`, { cause: error });
      }
    },
  };
}
