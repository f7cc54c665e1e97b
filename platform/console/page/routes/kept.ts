import { useLayoutEffect, useReducer } from 'preact/hooks';

/** What the forms hold. It is in memory only, since it may have a token or personal data. */
const values = new Map<string, unknown>();
const changes = new EventTarget();

/** Works like `useState`, and the value outlasts its component until the page is reloaded. */
export function useKept<Value>(key: string, initial: Value): [Value, (value: Value) => void, () => Value] {
  const [, redraw] = useReducer<number, unknown>((count) => count + 1, 0);
  useLayoutEffect(() => {
    changes.addEventListener(key, redraw);
    return () => changes.removeEventListener(key, redraw);
  }, [key]);
  const read = () => (values.has(key) ? (values.get(key) as Value) : initial);
  const keep = (value: Value) => {
    values.set(key, value);
    changes.dispatchEvent(new Event(key));
  };
  return [read(), keep, read];
}
