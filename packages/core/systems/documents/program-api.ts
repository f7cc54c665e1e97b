import { writtenVersion } from '@tradewind/messages/codec.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import { CONTENT_TYPE } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';
import {
  commandAttributes,
  COMMANDS_PATH,
  eventAttributes,
  eventsPathOf,
  questionAttributes,
  QUESTIONS_PATH,
  refusal,
} from '../../programs/protocol.ts';
import type { DeclaredService } from '../../services/service.ts';
import { schemaReference, toComponent } from './component-schemas.ts';
import type { Message } from './message-schemas.ts';

const SIGNATURE = 'The HMAC-SHA256 in lower-case hex, keyed by the text of TRADEWIND_SECRET, of';
const signedBody = {
  name: 'Tradewind-Signature',
  in: 'header',
  required: true,
  schema: { type: 'string' },
  description: `${SIGNATURE} the body's bytes.`,
};

/** Returns the OpenAPI document of what the program of a remote service must serve. */
export function programApiOf({ name, contract, parts }: DeclaredService, version: string): object {
  const schemas = schemasOf(contract);
  const publishes = parts.some(({ kind }) => kind === 'webhook');
  const commands = {
    operationId: 'performCommand',
    summary: 'Applies each id once, and gives every call with that id the same answer, also when calls overlap.',
    ...exchange(content('Command', CONTENT_TYPE), 'CommandAnswer'),
  };
  const questions = {
    operationId: 'answerQuestion',
    summary: 'Answers a question, and changes nothing.',
    ...exchange(content('Question'), 'QuestionAnswer'),
  };
  const publish = {
    operationId: 'publishEvent',
    summary: `The program sends this to TRADEWIND_URL${eventsPathOf(name)}, until it gets 200.`,
    parameters: [signedBody],
    requestBody: { required: true, content: content('OwnEvent') },
    responses: { 200: { description: 'The event is stored, or was stored before.' } },
  };
  return {
    openapi: '3.1.0',
    info: { title: `The program of ${name}`, version },
    paths: {
      ...(schemas.has('Command') && { [COMMANDS_PATH]: { post: commands } }),
      ...(schemas.has('Question') && { [QUESTIONS_PATH]: { post: questions } }),
    },
    ...(publishes && schemas.has('OwnEvent') && { webhooks: { event: { post: publish } } }),
    components: {
      schemas: Object.fromEntries(
        [...schemas].map(([each, schema]) => [each, toComponent(each, schema, 'draft-2020-12')]),
      ),
    },
  };
}

function content(schema: string, type = 'application/json') {
  return { [type]: { schema: schemaReference(schema) } };
}

function exchange(request: object, answer: string) {
  const description = `${SIGNATURE} the request's signature followed by this body's bytes.`;
  return {
    parameters: [signedBody],
    requestBody: { required: true, content: request },
    responses: {
      200: {
        description: 'The final answer, which may be a refusal.',
        headers: { [signedBody.name]: { required: true, schema: signedBody.schema, description } },
        content: content(answer),
      },
      401: { description: 'The signature is missing or wrong.' },
      503: {
        description: 'Not now; 409 and 429 mean the same. A command comes again after Retry-After, or after a second.',
      },
      default: { description: 'A failure. A command comes again, with the same id.' },
    },
  };
}

function schemasOf({ commands, events, questions = {} }: Contract): Map<string, z.ZodType> {
  const asked = Object.values(questions);
  const published = Object.values(events).map((each) => toSchema(z.object(), each));
  const refused = z.object({ refusal });
  const variants = {
    Command: Object.values(commands).map((each) => toSchema(commandAttributes, each)),
    CommandAnswer: [z.object({ events: z.array(published.length > 0 ? z.union(published) : z.never()) }), refused],
    OwnEvent: Object.values(events).map((each) => toSchema(eventAttributes, each)),
    Question: asked.map(({ type, question }) => questionAttributes.extend({ type: z.literal(type), data: question })),
    QuestionAnswer: [...asked.map(({ answer }) => z.object({ answer })), ...(asked.length > 0 ? [refused] : [])],
  };
  return new Map(Object.entries(variants).flatMap(([name, all]) => (all.length > 0 ? [[name, z.union(all)]] : [])));
}

/** A program gets a command after the conversions of its schema, and gives an event before them. */
function toSchema(attributes: z.ZodObject, { kind, type, definition }: Message): z.ZodType {
  const version = writtenVersion(definition);
  const schema = definition.versions[version - 1] ?? definition.schema;
  return attributes
    .extend({
      type: z.literal(`${definition.type}.v${version}`),
      data: kind === 'command' ? withoutConversions(schema) : schema,
    })
    .meta({ title: type, ...(definition.summary && { description: definition.summary }) });
}
