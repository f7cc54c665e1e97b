/** Reads a whole number from an environment variable. An empty value counts as unset. */
export function readWholeNumber(
  env: NodeJS.ProcessEnv,
  name: string,
  { fallback, low, high }: { fallback: number; low: number; high: number },
): number {
  const text = env[name];
  if (text === undefined || text === '') return fallback;
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < low || value > high)
    throw new Error(`${name} must be a whole number from ${low} to ${high}, not ${JSON.stringify(text)}`);
  return value;
}
