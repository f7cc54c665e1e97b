import { formatTime } from './format.ts';

/** The longest wait after a failure. */
const RETRY_MS = 2_000;
/** An answer that takes longer is said to be late. */
const LATE_MS = 5_000;
/** The same for a page that was hidden, whose value is old already. */
const LATE_AFTER_PAUSE_MS = 1_000;
/** Requests have deadlines of their own. This one is for a `load` of a system's own page that never ends. */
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
  /** @returns a function that cancels the timer. */
  after(ms: number, task: () => void): () => void;
  whenVisible(task: () => void): void;
}

/** Loads in rounds until it is stopped, whatever becomes of a round, and tells `show` of each change. */
export function startPolling<T>(
  current: () => Poll<T>,
  show: (state: PollState<T>) => void,
  { now, after, whenVisible }: Surroundings,
): { refresh(): void; stop(): void } {
  let last: { value: T; at: number } | undefined;
  let failing = false;
  /** Only the newest round may show something or start another. */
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
