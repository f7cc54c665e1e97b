/**
 * Returns the error that came first. If several steps of a disposal fail, JavaScript nests their errors in a
 * `SuppressedError`, which has no code, and whose message does not name the cause.
 */
export function firstErrorOf(error: unknown): unknown {
  return error instanceof SuppressedError ? firstErrorOf(error.suppressed) : error;
}

export function throwFirstError(error: unknown): never {
  throw firstErrorOf(error);
}

/**
 * Runs `open`, and adds to its result a `stop` that disposes of the stack. If `open` fails, the stack is disposed of at once.
 * The stack is not moved, since an adapter that opens later still adds to it.
 */
export async function openStoppable<Opened>(
  open: (cleanup: AsyncDisposableStack) => Promise<Opened>,
): Promise<Opened & { stop(): Promise<void> }> {
  const cleanup = new AsyncDisposableStack();
  const stop = () => cleanup.disposeAsync().catch(throwFirstError);
  try {
    return { ...(await open(cleanup)), stop };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}
