/**
 * Resolves when the microtask queue is empty, using `nextTick`. Unlike `setImmediate`, that needs no turn of the event
 * loop, with its system calls.
 */
export function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}
