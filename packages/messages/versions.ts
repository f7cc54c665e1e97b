import type { z } from 'zod';
import { refuseDeclaration } from './declaration-error.ts';

/** The current schema of a message, and the versions before it. */
export interface Versioned<Schema extends z.ZodType = z.ZodType> {
  schema: Schema;
  /** The earlier versions, oldest first, each with the upcaster that turns its data into the next version. */
  earlier: { schema: z.ZodType; upcast: (data: never) => unknown; writeOld?: (data: never) => unknown }[];
  /**
   * Adds a version. A published version never changes.
   * @param options.writeOld turns the new data into the old. While it is given, the release reads the new version, but still
   * writes the old one, and so can be taken back.
   */
  next<Next extends z.ZodType>(
    schema: Next,
    upcast: (old: z.output<Schema>) => z.output<Next>,
    options?: { writeOld?: (data: z.output<Next>) => z.output<Schema> },
  ): Versioned<Next>;
}

/** Begins the versions of a message: `versions(first).next(second, (old) => …)`. */
export function versions<Schema extends z.ZodType>(first: Schema): Versioned<Schema> {
  return withEarlier(first, []);
}

function withEarlier<Schema extends z.ZodType>(schema: Schema, earlier: Versioned['earlier']): Versioned<Schema> {
  return {
    schema,
    earlier,
    next(next, upcast, options) {
      const { writeOld, ...others } = { ...options };
      const version = earlier.length + 2;
      if (earlier.at(-1)?.writeOld)
        refuseDeclaration(`version ${version} of a message follows one with writeOld: remove that option first`);
      // A misspelled option would write the new version, and so close the way back.
      const isOdd = typeof options === 'function' || Object.keys(others).length > 0;
      if (isOdd || (writeOld !== undefined && typeof writeOld !== 'function'))
        refuseDeclaration(`version ${version} of a message takes only the option { writeOld: (data) => old }`);
      return withEarlier(next, [...earlier, { schema, upcast, ...(writeOld && { writeOld }) }]);
    },
  };
}
