/** Returns the arguments of a call with each signal replaced by one that is never aborted, also in an object of options. */
export function withoutSignals(args: unknown[]): unknown[] {
  const silent = new AbortController().signal;
  return args.map((arg) => {
    if (arg instanceof AbortSignal) return silent;
    const isOptions = typeof arg === 'object' && arg !== null && 'signal' in arg && arg.signal instanceof AbortSignal;
    return isOptions ? { ...arg, signal: silent } : arg;
  });
}
