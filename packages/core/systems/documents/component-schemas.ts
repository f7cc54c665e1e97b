import { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
import { z } from 'zod';
import { versionsOf, type Message } from './message-schemas.ts';

export const ENVELOPE = 'Envelope';

export function schemaReference(name: string): { $ref: string } {
  return { $ref: `#/components/schemas/${name}` };
}

/**
 * Builds the schemas of an AsyncAPI document: the envelope, and the data of each version of each message by its wire
 * type.
 */
export function componentSchemasOf(messages: Message[]): Record<string, object> {
  const data = messages.flatMap(versionsOf).map(({ wireType, schema }) => [wireType, toComponent(wireType, schema)]);
  return {
    [ENVELOPE]: toComponent(ENVELOPE, envelopeSchema),
    ...Object.fromEntries(data),
  };
}

/**
 * Converts a schema to a component of a document. AsyncAPI's schemas extend draft 7. A reference within a schema must start
 * at the root of the whole document.
 */
export function toComponent(name: string, schema: z.ZodType, target = 'draft-7'): object {
  const standalone = z.toJSONSchema(schema, { io: 'input', target });
  delete standalone.$schema;
  return JSON.parse(JSON.stringify(standalone), (key, value: unknown) =>
    key === '$ref' && typeof value === 'string' ? value.replace(/^#/, schemaReference(name).$ref) : value,
  ) as object;
}
