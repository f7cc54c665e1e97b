import type { CommandType, EventType } from '@tradewind/messages/contract.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
import { z } from 'zod';
import type { System } from '../system.ts';

const ENVELOPE_FILE = 'envelope.json';

export type Message = EventType | CommandType;

/** Lists all messages of a system: the events and commands of its services, and the runtime's own events. */
export function messagesOf({ services }: System): Message[] {
  const contracts = services.map(({ contract }) => contract);
  return [
    ...contracts.flatMap(({ events }) => Object.values(events)),
    ...contracts.flatMap(({ commands }) => Object.values(commands)),
    ...new Set(services.flatMap(({ needs }) => needs.publishes)),
  ];
}

/**
 * Lists every version of a message, since an old event stays in the log as it was written. An event is described as
 * its readers get it, after the conversions of its schema.
 */
export function versionsOf({ kind, definition }: Message): { version: number; wireType: string; schema: z.ZodType }[] {
  return definition.versions.map((schema, index) => ({
    version: index + 1,
    wireType: `${definition.type}.v${index + 1}`,
    schema: kind === 'event' ? withoutConversions(schema) : schema,
  }));
}

/** Returns the JSON Schemas of the envelope and of each version of each message, keyed by file name. */
export function messageSchemasOf(system: System): Map<string, object> {
  const files = new Map<string, object>([[ENVELOPE_FILE, { title: 'Envelope', ...z.toJSONSchema(envelopeSchema) }]]);
  for (const message of messagesOf(system))
    for (const { wireType, schema } of versionsOf(message)) {
      const { $schema, ...rest } = z.toJSONSchema(schema, { io: 'input' });
      files.set(`${wireType}.json`, { $schema, title: message.type, description: message.definition.summary, ...rest });
    }
  return files;
}
