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
