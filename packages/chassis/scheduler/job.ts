import { sleepBy, type Clock, type Job, type JobKind } from '../clock.ts';
import type { Stoppable } from '../service.ts';

/** When a background job runs. */
export interface JobTiming {
  /** The kind of work that wakes the job. Default `service`: a commit of its service, or a write to one of its routes. */
  kind?: JobKind;
  /** Default: the service whose clock the job has. */
  name?: string;
  /** The pause after a run. A function is asked before each pause. */
  everyMs: number | (() => number);
  /** Whether the job may rest while it has no work. Default true. A function is asked before each pause. */
  rests?: boolean | (() => boolean);
  /** The longest rest, for work that no scan finds. */
  restsAtMostMs?: number;
}

export interface JobDefinition extends JobTiming {
  /** Set if the first run follows a pause too. */
  pausesFirst?: boolean;
  /**
   * Does the work once. Two runs never overlap.
   * @param signal aborts when the job is stopped
   * @returns `again` if the next run is to follow without a pause
   */
  run(signal: AbortSignal): Promise<unknown>;
  /** Is told why a run has failed. The next run follows after the usual pause. */
  onError(error: unknown): void;
}

export interface RunningJob extends Stoppable {
  /** Ends the current pause, or leaves out the next one. */
  runSoon(): void;
  /** Like `stop`, but it does not wait for the current run. */
  cancel(): void;
}

/** Runs a job again and again, until it is stopped. The scheduler of the process holds it back while it has no work. */
export function startJob(clock: Clock, definition: JobDefinition): RunningJob {
  const stopping = new AbortController();
  let nudge = new AbortController();
  const loop = async () => {
    if (definition.pausesFirst) await pauseOf(clock, definition, nudge.signal);
    while (!stopping.signal.aborted) {
      if (nudge.signal.aborted) nudge = new AbortController();
      const outcome = await definition.run(stopping.signal).catch(definition.onError);
      if (outcome !== 'again') await pauseOf(clock, definition, nudge.signal);
    }
  };
  const ended = loop();
  const runSoon = () => nudge.abort('nudged');
  const cancel = () => (stopping.abort(), runSoon());
  return { runSoon, cancel, stop: () => (cancel(), ended) };
}

/** Waits for a job's next run. It is for a loop that does more between its runs than `startJob` can say. */
export function pauseOf(clock: Clock, timing: JobTiming, signal: AbortSignal): Promise<void> {
  const { kind = 'service', name, everyMs, rests = true, restsAtMostMs } = timing;
  const ms = typeof everyMs === 'number' ? everyMs : everyMs();
  if (!clock.scheduling || !(typeof rests === 'boolean' ? rests : rests())) return clock.sleep(ms, signal);
  const job = clock.scheduling.jobOf(kind, name);
  if (restsAtMostMs === undefined) return sleepBy(job.after, ms, signal);
  const either: Clock['after'] = (_, task) => {
    const cancels = [job.after(ms, task), clock.after(Math.max(ms, restsAtMostMs), task)];
    return () => cancels.forEach((cancel) => cancel());
  };
  return sleepBy(either, ms, signal);
}

/**
 * Returns a job, to wake it or to set its timers. In a process without a scheduler, a job is always awake.
 * @param name Default: the service whose clock this is
 */
export function jobOf(clock: Clock, kind: JobKind = 'service', name?: string): Job {
  return (
    clock.scheduling?.jobOf(kind, name) ?? {
      after: (ms, task) => clock.after(ms, task),
      wake: () => undefined,
      isAwake: () => true,
    }
  );
}
