import { CONTENT_TYPE } from '@tradewind/messages/envelope.ts';
import type { System } from '../system.ts';
import { channelsOf, shortName } from './channels.ts';
import { componentSchemasOf, ENVELOPE, schemaReference } from './component-schemas.ts';
import { messagesOf, versionsOf, type Message } from './message-schemas.ts';
import { securitySchemes, servers, serversOf } from './servers.ts';

/** The `info` section of the AsyncAPI document. */
export interface AsyncApiInfo {
  version: string;
  /** The document's title. Default: the name of the system, followed by "messages". */
  title?: string;
  license?: { name: string; url?: string };
}

const DESCRIPTION = `Events are on Kafka, commands on RabbitMQ. Every message is a CloudEvents 1.0 envelope as JSON in UTF-8 (structured mode). Its \`type\` names the schema of its \`data\`.

A listener can rely on this:

- Every committed event reaches its topic at least once. A repeated event has the same \`id\`: keep the ids that you have handled.
- The key of a record is the \`partitionkey\` of its event. Events of one key are in one partition, and their first occurrences are in the order of their stream. There is no order across keys or topics.
- A topic keeps all events, each in the version that it was written in. A version never changes its meaning. Handle every version of the types that you need.
- New types, attributes and optional fields may appear. Ignore those that you do not know, even where a schema says \`additionalProperties: false\`.
- A listener may read the topics that it was declared with, in the consumer group that has its name, or in groups that start with its name and a dot. Ask Kafka for the number of partitions.

Without a Kafka client, read the topic \`tradewind.SERVICE\` at the gateway: \`GET /log/SERVICE\`, which \`/openapi.json\` describes.`;

/** The AsyncAPI binding for the key and headers of an event's Kafka record. */
const KAFKA_RECORD = {
  headers: { type: 'object', properties: { 'content-type': { type: 'string', const: CONTENT_TYPE } } },
  bindings: {
    kafka: {
      key: { type: 'string', description: 'The partitionkey of the event, in UTF-8.' },
      bindingVersion: '0.5.0',
    },
  },
};

/**
 * Builds the AsyncAPI 3 document of everything that the services of a system send to each other. It refers to no other
 * file.
 */
export function asyncApiOf(
  system: System,
  { title = `${system.name} messages`, version, license }: AsyncApiInfo,
): object {
  const all = messagesOf(system);
  const channels = channelsOf(system);
  const idOf = (message: Message, at: number) => `${shortName(message, all)}.v${at}`;
  const idsOf = (messages: Message[]) =>
    messages.flatMap((each) => versionsOf(each).map((one) => idOf(each, one.version)));
  const channelEntries = channels.map(({ id, fields: { bindings, ...fields }, messages }) => {
    const references = idsOf(messages).map((name) => [name, { $ref: `#/components/messages/${name}` }] as const);
    return [
      id,
      { ...fields, servers: serversOf(bindings), messages: Object.fromEntries(references), bindings },
    ] as const;
  });
  const operationEntries = channels.flatMap((channel) =>
    channel.operations.map(({ id, action, summary, messages }) => {
      const $ref = `#/channels/${channel.id}`;
      const references = idsOf(messages).map((name) => ({ $ref: `${$ref}/messages/${name}` }));
      return [id, { action, summary, channel: { $ref }, messages: references }] as const;
    }),
  );
  const messageEntries = all.flatMap((each) =>
    versionsOf(each).map((one) => [idOf(each, one.version), describeMessage(each, one.wireType)] as const),
  );
  return {
    asyncapi: '3.0.0',
    info: {
      title,
      version,
      description: DESCRIPTION,
      ...(license && { license }),
    },
    defaultContentType: CONTENT_TYPE,
    servers,
    channels: Object.fromEntries(channelEntries),
    operations: Object.fromEntries(operationEntries),
    components: { messages: Object.fromEntries(messageEntries), schemas: componentSchemasOf(all), securitySchemes },
  };
}

function describeMessage({ kind, type, definition }: Message, wireType: string): object {
  return {
    name: wireType,
    title: type,
    summary: definition.summary,
    contentType: CONTENT_TYPE,
    correlationId: { location: '$message.payload#/correlationid' },
    ...(kind === 'event' && KAFKA_RECORD),
    payload: {
      allOf: [
        schemaReference(ENVELOPE),
        { type: 'object', properties: { type: { const: wireType }, data: schemaReference(wireType) } },
      ],
    },
  };
}
