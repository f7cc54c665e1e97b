import type { z } from 'zod';

/** An event or command: its wire type, its current schema, and how older versions become the current one. */
export interface MessageDefinition<Schema extends z.ZodType = z.ZodType> {
  /** Wire type without its version. */
  type: string;
  /** Current version, counted from 1. */
  version: number;
  /** Schema of each version; the last is the current one. */
  versions: z.ZodType[];
  /** `upcasters[n]` turns data of version n + 1 into version n + 2. */
  upcasters: ((data: never) => unknown)[];
  /** Set while the version before the current one is still written: it turns current data into that version. */
  writeOld?: (data: never) => unknown;
  schema: Schema;
  summary: string;
  /** For an event, the schemas of its contract's commands. A conversion that they have has run before the event is made. */
  passed?: readonly z.ZodType[];
  /** For an event, the wire types of all events of its contract, without their versions. */
  siblings?: readonly string[];
}

interface DefinitionInput<Schema extends z.ZodType> {
  type: string;
  schema: Schema;
  summary: string;
  versions?: z.ZodType[];
  upcasters?: ((data: never) => unknown)[];
  writeOld?: (data: never) => unknown;
}

/** Defines an event or a command; without `versions` it is at version 1. */
export function defineMessage<Schema extends z.ZodType>(
  definition: DefinitionInput<Schema>,
): MessageDefinition<Schema> {
  const { versions = [definition.schema], upcasters = [] } = definition;
  if (upcasters.length !== versions.length - 1 || versions.at(-1) !== definition.schema)
    throw new Error(`${definition.type}: each version but the last needs one upcaster`);
  return { ...definition, versions, upcasters, version: versions.length };
}
