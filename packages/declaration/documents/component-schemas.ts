import { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
import { z } from 'zod';
import { versionsOf, type Message } from './message-schemas.ts';

export const ENVELOPE = 'Envelope';

/**
 * Envelope attributes widened to what any declared system allows. `envelopeSchema` allows only the shop's names and
 * ids.
 */
const ANY_SYSTEM = {
  source: { type: 'string', description: 'The service that wrote it: /tradewind/SERVICE.' },
  type: { type: 'string', pattern: '\\.v[1-9][0-9]*$', description: 'The type of the message, and its version.' },
  partitionkey: { type: 'string', description: 'Messages of one key keep their order.' },
  correlationid: { type: 'string', description: 'The id of its saga, or of its aggregate where there is no saga.' },
  streamversion: {
    type: 'integer',
    minimum: 1,
    description: 'Position of an event in its stream, counted from 1; absent on commands and on derived events.',
  },
};

export function schemaReference(name: string): { $ref: string } {
  return { $ref: `#/components/schemas/${name}` };
}

/**
 * Builds the schemas of an AsyncAPI document: the envelope, and the data of each version of each message by its wire
 * type.
 */
export function componentSchemasOf(messages: Message[]): Record<string, object> {
  const envelope = toComponent(ENVELOPE, envelopeSchema);
  const data = messages.flatMap(versionsOf).map(({ wireType, schema }) => [wireType, toComponent(wireType, schema)]);
  return {
    [ENVELOPE]: { ...envelope, properties: { ...envelope.properties, ...ANY_SYSTEM } },
    ...Object.fromEntries(data),
  };
}

/**
 * Converts a schema to an AsyncAPI component. AsyncAPI's schemas extend draft 7. A reference within a schema must start
 * at the root of the whole document.
 */
function toComponent(name: string, schema: z.ZodType): { properties?: object } {
  const standalone = z.toJSONSchema(schema, { io: 'input', target: 'draft-7' });
  delete standalone.$schema;
  return JSON.parse(JSON.stringify(standalone), (key, value: unknown) =>
    key === '$ref' && typeof value === 'string' ? value.replace(/^#/, schemaReference(name).$ref) : value,
  ) as object;
}
