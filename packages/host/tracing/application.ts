/** The places of OpenTelemetry's API, on which all its copies in a process agree. */
type Registry = Partial<Record<'trace' | 'context' | 'metrics' | 'diag', unknown>>;

/** Returns what has been registered with OpenTelemetry's API in this process, without loading that API. */
export function globalRegistry(): Registry {
  return (Reflect.get(globalThis, Symbol.for('opentelemetry.js.api.1')) as Registry | undefined) ?? {};
}
