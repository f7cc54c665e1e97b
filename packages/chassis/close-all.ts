/**
 * Runs all cleanup functions even if one fails, since PostgreSQL and the folder must be released in any case. It throws
 * the first error.
 */
export async function closeAll(closing: (() => Promise<void> | void)[]): Promise<void> {
  let failure: { error: unknown } | undefined;
  for (const close of closing) {
    try {
      await close();
    } catch (error) {
      failure ??= { error };
    }
  }
  if (failure) throw failure.error;
}

/** The cleanup functions of everything that was opened, in the order of opening. */
export type Closing = Parameters<typeof closeAll>[0];

/** Runs `open`, and adds to its result a `stop` that closes all that it has opened, in reverse. A failure closes that too. */
export async function openStoppable<Opened>(
  open: (closing: Closing) => Promise<Opened>,
): Promise<Opened & { stop(): Promise<void> }> {
  const closing: Closing = [];
  const stop = () => closeAll(closing.splice(0).reverse());
  try {
    return { ...(await open(closing)), stop };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}
