import { z } from 'zod';
import type { JsonSchema } from './document.ts';

/** Converts zod schemas to JSON Schema and collects the named ones (`.meta({ id })`) as components. */
export class Components {
  readonly schemas: Record<string, JsonSchema> = {};

  /**
   * Returns the JSON Schema of what callers send, with references to named schemas.
   * @throws Error if two different schemas have the same name
   */
  schema(schema: z.ZodType): JsonSchema {
    const { $defs = {}, ...rest } = toJsonSchema(schema);
    for (const [name, definition] of Object.entries($defs as Record<string, JsonSchema>)) this.add(name, definition);
    delete rest['$schema'];
    return rest;
  }

  add(name: string, definition: JsonSchema): void {
    const known = this.schemas[name];
    if (known && JSON.stringify(known) !== JSON.stringify(definition))
      throw new Error(`two schemas are called ${name}`);
    this.schemas[name] = definition;
  }
}

/** Converting is slow, and the routes for operators have the same schemas in every service. */
const converted = new WeakMap<z.ZodType, string>();

function toJsonSchema(schema: z.ZodType): JsonSchema {
  const text =
    converted.get(schema) ?? JSON.stringify(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', override }));
  converted.set(schema, text);
  return JSON.parse(text.replaceAll('"#/$defs/', '"#/components/schemas/')) as JsonSchema;
}

/** The form in which values travel that JSON does not have. */
const AS_JSON: Record<string, JsonSchema> = {
  date: { type: 'string', format: 'date-time' },
  bigint: { type: 'string', pattern: '^-?[0-9]+$' },
  set: { type: 'array', uniqueItems: true },
  map: { type: 'array', items: { type: 'array', minItems: 2, maxItems: 2 } },
};

function override({ zodSchema, jsonSchema }: { zodSchema: z.core.$ZodType; jsonSchema: object }): void {
  Object.assign(jsonSchema, AS_JSON[zodSchema._zod.def.type]);
}
