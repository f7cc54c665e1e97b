import type { z } from 'zod';

/** The current schema of a message, and the versions before it. */
export interface Versioned<Schema extends z.ZodType = z.ZodType> {
  schema: Schema;
  /** The earlier versions, oldest first, each with the upcaster that turns its data into the next version. */
  earlier: { schema: z.ZodType; upcast: (data: never) => unknown }[];
  /** Adds a version. A published version never changes. */
  next<Next extends z.ZodType>(schema: Next, upcast: (old: z.output<Schema>) => z.output<Next>): Versioned<Next>;
}

/** Begins the versions of a message: `versions(first).next(second, (old) => …)`. */
export function versions<Schema extends z.ZodType>(first: Schema): Versioned<Schema> {
  return withEarlier(first, []);
}

function withEarlier<Schema extends z.ZodType>(schema: Schema, earlier: Versioned['earlier']): Versioned<Schema> {
  return { schema, earlier, next: (next, upcast) => withEarlier(next, [...earlier, { schema, upcast }]) };
}
