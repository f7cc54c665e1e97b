import { z } from 'zod';
import { asRecord } from './as-record.ts';
import { parseWireType, type WireMessage } from './codec.ts';
import type { MessageDefinition } from './define-message.ts';

/**
 * Returns the path of a field in a message that its schema lacks, and that parsing would drop. A newer release may know it. What
 * a conversion takes is not looked at, since the message may hold its result.
 */
export function findUnknownField({ versions }: MessageDefinition, { type, data }: WireMessage): string | undefined {
  const schema = versions[parseWireType(type).version - 1];
  return schema && findIn(schema, data)?.join('.');
}

export function describeUnknownField(path: string): string {
  return `This release lacks its field ${path}.`;
}

function findIn(schema: z.core.$ZodType, data: unknown): string[] | undefined {
  if (typeof data !== 'object' || data === null) return undefined;
  if (schema instanceof z.ZodObject) return findInFields(data, (field) => fieldOf(schema, field));
  if (schema instanceof z.ZodArray) return findInFields(data, () => schema.element);
  if (schema instanceof z.ZodRecord) return findInFields(data, () => schema.valueType);
  if (schema instanceof z.ZodUnion) {
    const found = schema.options.filter((each) => z.safeParse(each, data).success).map((each) => findIn(each, data));
    return found.every(Boolean) ? found[0] : undefined;
  }
  const { innerType } = asRecord(asRecord(schema)['def']);
  return innerType instanceof z.ZodType ? findIn(innerType, data) : undefined;
}

function fieldOf({ shape, def: { catchall } }: z.ZodObject, field: string): z.core.$ZodType | undefined {
  if (Object.hasOwn(shape, field)) return shape[field];
  return catchall instanceof z.ZodNever ? undefined : catchall;
}

function findInFields(data: object, schemaOf: (field: string) => z.core.$ZodType | undefined): string[] | undefined {
  for (const [field, value] of Object.entries(data)) {
    const schema = schemaOf(field);
    const path = schema ? findIn(schema, value) : value === undefined ? undefined : [];
    if (path) return [field, ...path];
  }
  return undefined;
}
