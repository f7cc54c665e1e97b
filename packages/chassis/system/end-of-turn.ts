/**
 * Lets the handlers of all sockets that are read in one turn of the event loop continue together. They then advance in
 * lockstep, so the CPU runs the same code many times in a row, and finds it in its caches. No timer is involved: with a
 * single socket to read, the turn ends at once.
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
