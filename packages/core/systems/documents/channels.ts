import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { PARTITIONS, topicOf, type Exchange } from '@tradewind/messages/names.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import type { DeclaredService } from '../../services/service.ts';
import type { System } from '../system.ts';
import type { Message } from './message-schemas.ts';

/** An AsyncAPI channel (a topic, queue or exchange), with its senders and receivers. */
export interface Channel {
  id: string;
  /** Fields of an AsyncAPI channel, without its messages. */
  fields: { address: string | null; title: string; description: string; parameters?: object; bindings: object };
  messages: Message[];
  operations: { id: string; action: 'send' | 'receive'; summary: string; messages: Message[] }[];
}

export function channelsOf({ services }: System): Channel[] {
  const commands = services.flatMap(({ contract }) => Object.values(contract.commands));
  const routed = Map.groupBy(
    commands.filter((command) => !hasOwnQueue(command)),
    ({ exchange }) => exchange.name,
  );
  return [
    ...services.flatMap((owner) => topicChannel(owner, services)),
    ...commands.filter(hasOwnQueue).map((command) => queueChannel(command, services)),
    ...[...routed.values()].flatMap((each) => exchangeChannel(each, services)),
  ];
}

/** Describes a service's topic. A reader receives every event of the topic, including those that it skips. */
function topicChannel({ name, contract, needs }: DeclaredService, services: readonly DeclaredService[]): Channel[] {
  const events = Object.values(contract.events);
  const messages = [...events, ...needs.publishes];
  if (messages.length === 0) return [];
  const topic = topicOf(name);
  const readers = services.flatMap((reader): Channel['operations'] => {
    const read = reader.needs.reads.filter(({ service }) => service === name).map(({ type }) => type);
    const summary =
      read.length < events.length
        ? `Reads ${read.join(', ')}, and skips the rest.`
        : 'Reads every event of the contract.';
    return read.length > 0 ? [{ id: `${reader.name}.reads.${name}`, action: 'receive', summary, messages }] : [];
  });
  const fields = {
    address: topic,
    title: `Facts of ${name}`,
    description: 'Ordered by partition key; at least once, first occurrences in the order of each stream.',
    bindings: { kafka: { topic, partitions: PARTITIONS, bindingVersion: '0.5.0' } },
  };
  const summary = `Publishes what ${name} decided.`;
  return [
    {
      id: topic,
      fields,
      messages,
      operations: [{ id: `${name}.publishes`, action: 'send', summary, messages }, ...readers],
    },
  ];
}

function queueChannel(command: CommandType, services: readonly DeclaredService[]): Channel {
  const { queue, exchange, type, definition } = command;
  const senders = services.filter(({ needs }) => includes(needs.sends, command));
  return {
    id: queue,
    fields: {
      address: queue,
      title: type,
      description: `Bound to the direct exchange ${exchange.name} by the queue's own name; retries wait in ${queue}.retry, dead letters in ${queue}.dead.`,
      bindings: {
        amqp: {
          is: 'queue',
          queue: { name: queue, durable: true, exclusive: false, autoDelete: false },
          bindingVersion: '0.3.0',
        },
      },
    },
    messages: [command],
    operations: [
      ...senders.map(({ name, needs }) => ({
        id: `${name}.sends.${shortName(command, needs.sends)}`,
        action: 'send' as const,
        summary: definition.summary,
        messages: [command],
      })),
      ...handlersOf(command, services),
    ],
  };
}

/** The verb that names a send operation, for each kind of exchange. */
const VERBS: Record<Exchange['kind'], string> = { fanout: 'broadcasts', topic: 'notifies', direct: 'routes' };

/**
 * Describes a custom exchange.
 * @param commands all commands that are sent through it
 */
function exchangeChannel(commands: CommandType[], services: readonly DeclaredService[]): Channel[] {
  const [first] = commands;
  if (!first) return [];
  const { name, kind } = first.exchange;
  const key = commands.every(({ routingKey }) => routingKey?.template === first.routingKey?.template)
    ? first.routingKey
    : undefined;
  const queues = services
    .flatMap(({ needs }) => needs.queues)
    .filter(({ command }) => command.exchange.name === name)
    .map((queue) => `the queue ${queue.name} takes ${queue.patterns.join(', ')}`);
  const fields = {
    address: key?.template ?? null,
    title: commands.map(({ type }) => type).join(', '),
    description: `The ${kind} exchange ${name}; ${queues.join('; ') || 'each consumer binds a queue of its own'}.`,
    ...(key && { parameters: key.parameters }),
    bindings: {
      amqp: {
        is: 'routingKey',
        exchange: { name, type: kind, durable: true, autoDelete: false },
        bindingVersion: '0.3.0',
      },
    },
  };
  const operations = [
    ...services.flatMap((each) => sendingTo(first.exchange, each)),
    ...commands.flatMap((command) => handlersOf(command, services)),
  ];
  return [{ id: name, fields, messages: commands, operations }];
}

function sendingTo({ name, kind }: Exchange, sender: DeclaredService): Channel['operations'] {
  const ofKind = sender.needs.sends.filter((command) => !hasOwnQueue(command) && command.exchange.kind === kind);
  const messages = ofKind.filter(({ exchange }) => exchange.name === name);
  if (messages.length === 0) return [];
  const id = `${sender.name}.${VERBS[kind]}${messages.length < ofKind.length ? `.${name}` : ''}`;
  return [{ id, action: 'send', summary: messages.map(({ definition }) => definition.summary).join(' '), messages }];
}

function handlersOf(command: CommandType, services: readonly DeclaredService[]): Channel['operations'] {
  return services
    .filter(({ needs }) => includes(needs.handles, command))
    .map(({ name, needs }) => ({
      id: `${name}.handles.${shortName(command, needs.handles)}`,
      action: 'receive',
      summary: command.definition.summary,
      messages: [command],
    }));
}

/**
 * Returns a message's name, such as `Hold`, or `rooms.Hold` if another service has a message of that name. The engine's
 * messages are always qualified.
 */
export function shortName(message: Message, among: readonly Message[]): string {
  const others = among.filter(({ service }) => service !== message.service && service !== 'engine');
  return message.service === 'engine' || others.some(({ type }) => type === message.type)
    ? nameOf(message)
    : message.type;
}

function includes(messages: readonly Message[], wanted: Message): boolean {
  return messages.some((each) => nameOf(each) === nameOf(wanted));
}
