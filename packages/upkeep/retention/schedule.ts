import type { Stoppable } from '@tradewind/chassis/service.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import type { RetentionJob } from './job.ts';
import { runPass } from './pass.ts';

/** A process looks this often whether a pass is due, so that frequent restarts do not keep passes from running. */
const POLL_EVERY_MS = 300_000;

/** Makes a pass whenever one is due. Any number of processes may do so. */
export function startExpiry(job: RetentionJob): Stoppable {
  const { clock, logger } = job.runtime;
  const stopping = new AbortController();
  const { signal } = stopping;
  const pause = () => clock.sleep(Math.min(POLL_EVERY_MS, timesOf(job.system.retention).passMs / 2), signal);
  const pass = async () => {
    try {
      const { blockers, left, services } = await runPass({ ...job, signal }, { ifDue: true });
      for (const { why } of blockers) logger.warn({ code: 'retention-blocked' }, `retention is held back. ${why}`);
      for (const { why, stream } of left)
        logger.warn({ code: 'retention-incomplete', stream }, `retention leaves old data. ${why}`);
      if (services.some(({ records }) => records > 0))
        logger.info({ services }, 'retention has deleted what had expired');
    } catch (err) {
      if (!signal.aborted) logger.warn({ err }, 'a pass of retention has failed, and the next one goes on');
    }
  };
  const ended = (async () => {
    for (await pause(); !signal.aborted; await pause()) await pass();
  })();
  return { stop: () => (stopping.abort(), ended) };
}
