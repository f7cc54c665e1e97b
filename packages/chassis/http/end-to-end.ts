/** Hop-by-hop headers (RFC 9110, 7.6.1), and those that every server writes itself. */
const CONNECTION_HEADERS = new Set([
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'date',
  'server',
]);

/** Returns the headers that a proxy forwards: all but the hop-by-hop ones and those that `connection` names. */
export function endToEndHeaders<Value extends string | string[] | undefined>(
  headers: Record<string, Value>,
): Record<string, Value> {
  const named = connectionOptions(headers);
  const kept: Record<string, Value> = {};
  for (const name in headers)
    if (!CONNECTION_HEADERS.has(name) && !named.includes(name)) kept[name] = headers[name] as Value;
  return kept;
}

/** Returns the header names listed in `Connection`, which apply to the next hop only. */
export function connectionOptions({ connection }: Record<string, string | string[] | undefined>): string[] {
  if (connection === undefined || connection === 'keep-alive') return [];
  return String(connection)
    .toLowerCase()
    .split(/[\s,]+/);
}
