/**
 * Resolves when nothing is left to do until the next timer: a tick comes when the queue of microtasks is empty. Unlike
 * `setImmediate`, it takes no turn of the event loop, with its system calls.
 */
export function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}
