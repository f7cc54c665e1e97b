import { CONTENT_TYPE } from '@tradewind/messages/envelope.ts';
import type { System } from '../system.ts';
import { channelsOf, shortName } from './channels.ts';
import { ENVELOPE_FILE, messagesOf, versionsOf, type Message } from './message-schemas.ts';

/** The `info` of the document. */
export interface AsyncApiInfo {
  version: string;
  /** Default: the name of the system, and "messages". */
  title?: string;
  license?: { name: string; url?: string };
}

/**
 * The AsyncAPI 3 document of everything that the services of a system send to each other. It refers to the files of
 * `messageSchemasOf` in a folder `schemas` beside it.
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
    return [id, { ...fields, messages: Object.fromEntries(references), bindings }] as const;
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
      description:
        'Events on the log, commands on the task broker. Every message is a CloudEvents 1.0 envelope in JSON, which may have further extension attributes; the schema of its data is named by its type.',
      ...(license && { license }),
    },
    defaultContentType: CONTENT_TYPE,
    channels: Object.fromEntries(channelEntries),
    operations: Object.fromEntries(operationEntries),
    components: { messages: Object.fromEntries(messageEntries) },
  };
}

function describeMessage({ type, definition }: Message, wireType: string): object {
  return {
    name: wireType,
    title: type,
    summary: definition.summary,
    contentType: CONTENT_TYPE,
    payload: {
      allOf: [
        { $ref: `./schemas/${ENVELOPE_FILE}` },
        { type: 'object', properties: { type: { const: wireType }, data: { $ref: `./schemas/${wireType}.json` } } },
      ],
    },
  };
}
