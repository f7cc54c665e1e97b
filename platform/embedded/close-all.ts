/** Goes on past one that fails, since PostgreSQL and the folder must be let go of in any case; the first error comes out. */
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
