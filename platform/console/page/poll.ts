import { useEffect, useRef, useState } from 'preact/hooks';
import type { Polled } from './extension.d.ts';
import { messageOf } from './api.ts';

/** Until there is an answer to derive the interval from. */
const RETRY_MS = 2_000;

/** Loads again `everyMs` after each answer, while the page is visible; keeps the last value through errors. */
export function usePolled<T>(
  load: () => Promise<T>,
  everyMs: number | ((last: T) => number),
  key: unknown = '',
): Polled<T> {
  const [state, setState] = useState<{ key: unknown; value?: T; error?: string }>({ key });
  const [asked, setAsked] = useState(0);
  const latest = useRef({ load, everyMs });
  latest.current = { load, everyMs };
  useEffect(() => {
    let over = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const round = async () => {
      if (document.hidden) return document.addEventListener('visibilitychange', round, { once: true });
      const { load, everyMs } = latest.current;
      let waitMs = typeof everyMs === 'number' ? Math.min(everyMs, 5_000) : RETRY_MS;
      try {
        const value = await load();
        waitMs = typeof everyMs === 'number' ? everyMs : everyMs(value);
        if (!over) setState({ key, value });
      } catch (error) {
        if (!over) setState((before) => ({ ...(before.key === key && before), key, error: messageOf(error) }));
      }
      if (!over) timer = setTimeout(round, waitMs);
    };
    void round();
    return () => {
      over = true;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', round);
    };
  }, [key, asked]);
  return { ...(state.key === key && state), refresh: () => setAsked((n) => n + 1) };
}
