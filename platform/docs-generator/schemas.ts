import { commandDefinitions, eventDefinitions } from '@tradewind/contracts/catalogue.ts';
import { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import { z } from 'zod';
import { json } from './json.ts';

/** File name and JSON Schema of each version of each message's data, and of the envelope around it. */
export function schemaFiles(): Map<string, string> {
  const files = new Map([['envelope.json', json({ title: 'Envelope', ...z.toJSONSchema(envelopeSchema) })]]);
  for (const [name, kind] of Object.entries({ ...eventDefinitions, ...commandDefinitions }))
    kind.versions.forEach((schema, index) =>
      files.set(schemaFile(kind, index + 1), json(schemaOf(name, kind, schema))),
    );
  return files;
}

export function schemaFile({ type }: MessageDefinition, version: number): string {
  return `${type}.v${version}.json`;
}

function schemaOf(title: string, { summary }: MessageDefinition, schema: z.ZodType): object {
  const { $schema, ...rest } = z.toJSONSchema(schema);
  return { $schema, title, description: summary, ...rest };
}
