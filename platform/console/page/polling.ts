import { formatTime } from './format.ts';

/** The longest wait before polling again after a failure. */
const RETRY_MS = 2_000;
/** A response that takes longer than this is shown as late. */
const LATE_MS = 5_000;
/** After the page was hidden, a response is shown as late after this shorter time, since the value is already old. */
const LATE_AFTER_PAUSE_MS = 1_000;
/**
 * The timeout of one poll. Requests have their own deadlines; this one covers a custom page's `load` that never ends.
 */
const GIVE_UP_MS = 60_000;

export interface PollState<T> {
  value?: T | undefined;
  /** Why the value is missing or out of date, and how old it is. */
  error?: string | undefined;
}

interface Poll<T> {
  load(): Promise<T>;
  everyMs: number | ((last: T) => number);
}

interface Surroundings {
  now(): number;
  /**
   * Starts a timer.
   * @returns a function that cancels it.
   */
  after(ms: number, task: () => void): () => void;
  whenVisible(task: () => void): void;
}

/** Polls until it is stopped, also after failures, and calls `show` with each change. */
export function startPolling<T>(
  current: () => Poll<T>,
  show: (state: PollState<T>) => void,
  { now, after, whenVisible }: Surroundings,
): { refresh(): void; stop(): void } {
  let last: { value: T; at: number } | undefined;
  let failing = false;
  /** The number of the current poll. Only the newest one may show a result or start another. */
  let round = 0;
  let timers: (() => void)[] = [];

  const stop = () => {
    round += 1;
    for (const cancel of timers) cancel();
  };
  const complain = (cause: string) => {
    const age = last ? ` What you see is from ${formatTime(last.at)}.` : '';
    failing = true;
    show({ value: last?.value, error: (age === '' ? cause : cause.replace(/(?<![.!?])$/, '.')) + age });
  };
  const schedule = (ms: number) => {
    stop();
    const [own, dueAt] = [round, now() + ms];
    timers = [after(ms, () => whenVisible(() => void (own === round && ask(now() - dueAt > LATE_MS))))];
  };
  const fail = (error: unknown) => {
    const { everyMs } = current();
    complain(error instanceof Error ? error.message : String(error));
    schedule(typeof everyMs === 'number' ? Math.min(everyMs, RETRY_MS) : RETRY_MS);
  };
  const ask = async (paused: boolean) => {
    const [own, { load, everyMs }] = [round, current()];
    timers = [
      after(paused && last ? LATE_AFTER_PAUSE_MS : LATE_MS, () => failing || complain('The answer is late.')),
      after(GIVE_UP_MS, () => fail('No answer came in time.')),
    ];
    try {
      const value = await load();
      if (own !== round) return;
      const waitMs = typeof everyMs === 'number' ? everyMs : everyMs(value);
      [last, failing] = [{ value, at: now() }, false];
      show({ value });
      schedule(waitMs);
    } catch (error) {
      if (own === round) fail(error);
    }
  };
  schedule(0);
  return { refresh: () => schedule(0), stop };
}
