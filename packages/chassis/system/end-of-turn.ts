/**
 * Gathers what one turn of the event loop reads from its sockets. All who wait for the promise go on together, each a
 * step at a time, so the processor runs the same code many times in a row, and finds it in its caches. Nobody waits for a
 * time: with a single socket to read, the turn ends at once.
 * @returns a function whose promise resolves when this turn has read all sockets
 */
export function createEndOfTurn(): () => Promise<void> {
  let end: Promise<void> | undefined;
  return () =>
    (end ??= new Promise((resolve) => {
      setImmediate(() => {
        end = undefined;
        resolve();
      });
    }));
}
