import { createContext } from 'preact';
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import type { Polled } from './extension.d.ts';
import { startPolling, type PollState } from './polling.ts';

/** A context that counts the stale values on the screen. Each adds 1, and subtracts it when it is fresh or gone. */
export const StaleCount = createContext<(change: number) => void>(() => undefined);

const browser = {
  now: () => Date.now(),
  after(ms: number, task: () => void) {
    const timer = setTimeout(task, ms);
    return () => clearTimeout(timer);
  },
  whenVisible(task: () => void) {
    if (document.hidden) document.addEventListener('visibilitychange', task, { once: true });
    else task();
  },
};

/**
 * A hook that calls `load` again `everyMs` after each result, while the page is visible. It keeps the last value
 * through errors.
 */
export function usePolled<T>(
  load: () => Promise<T>,
  everyMs: number | ((last: T) => number),
  key: unknown = '',
): Polled<T> {
  const [kept, keep] = useState<PollState<T> & { key: unknown }>({ key });
  const latest = useRef({ load, everyMs });
  latest.current = { load, everyMs };
  const polling = useRef<ReturnType<typeof startPolling>>(undefined);
  useEffect(() => {
    polling.current = startPolling(
      () => latest.current,
      (state) => keep({ ...state, key }),
      browser,
    );
    return polling.current.stop;
  }, [key]);
  const { value, error }: PollState<T> = kept.key === key ? kept : {};
  useStaleMark(value !== undefined && error !== undefined);
  return { value, error, refresh: () => polling.current?.refresh() };
}

function useStaleMark(isStale: boolean): void {
  const count = useContext(StaleCount);
  useEffect(() => {
    if (!isStale) return undefined;
    count(1);
    return () => count(-1);
  }, [isStale]);
}
