/** A connection or a transaction of pg, Drizzle, Kysely or Prisma. Each is known by a method, so none is imported. */
export type OrmConnection =
  | { query(text: string, values: string[]): PromiseLike<{ rows: unknown[] } | unknown[]> }
  | { $queryRawUnsafe(text: string, ...values: string[]): PromiseLike<unknown> }
  | { executeQuery(compiled: never): PromiseLike<{ rows: unknown[] }> }
  | { execute(text: string): PromiseLike<unknown> };

/** Sends a statement with the parameters `$1`, `$2` and so on. It resolves to the rows, or to `{ rows }`. */
export type SendStatement = (text: string, values: string[]) => PromiseLike<unknown>;

/** Returns the function that sends our own statements through a library's object; undefined for an unknown library. */
export function senderOf(given: unknown): SendStatement | undefined {
  if (hasMethod(given, 'query')) return (text, values) => given.query(text, values);
  if (hasMethod(given, '$queryRawUnsafe')) return (text, values) => given.$queryRawUnsafe(text, ...values);
  if (hasMethod(given, 'executeQuery')) return (text, values) => given.executeQuery(toKyselyQuery(text, values));
  if (hasMethod(given, 'execute')) return (text, values) => given.execute(withLiterals(text, values));
  return undefined;
}

/** Returns the rows of a result that is a list, or has one as `rows`. */
export function rowsIn(result: unknown): unknown[] | undefined {
  const rows = Array.isArray(result) ? result : (result as { rows?: unknown } | undefined)?.rows;
  return Array.isArray(rows) ? rows : undefined;
}

/** Whether a value is a statement that Kysely has built. Unlike those of the others, it does not run when it is awaited. */
export function isUnsent(value: unknown): boolean {
  return hasMethod(value, 'compile') && hasMethod(value, 'execute');
}

function hasMethod<Name extends string>(
  value: unknown,
  name: Name,
): value is Record<Name, (...given: unknown[]) => PromiseLike<unknown>> {
  return typeof (value as Record<Name, unknown> | undefined)?.[name] === 'function';
}

function toKyselyQuery(sql: string, parameters: string[]) {
  const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] };
  return { sql, parameters, query, queryId: { queryId: 'tradewind' } };
}

/** Drizzle takes parameters only in objects of its own classes. In hexadecimal, no value can end its literal. */
function withLiterals(text: string, values: string[]): string {
  return text.replaceAll(/\$(\d+)/g, (_, number: string) => {
    const hex = Buffer.from(values[Number(number) - 1] ?? '').toString('hex');
    return `pg_catalog.convert_from(pg_catalog.decode('${hex}', 'hex'), 'UTF8')`;
  });
}
