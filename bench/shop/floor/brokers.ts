import { readFileSync } from 'node:fs';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import { AckBatcher } from '@tradewind/tasks/rabbitmq/ack-batcher.ts';
import { coalesceWrites } from '@tradewind/tasks/rabbitmq/coalesce-writes.ts';
import { socketOf } from '@tradewind/tasks/rabbitmq/connection.ts';
import amqp from 'amqplib';
import type { Role } from '../peers/processes.ts';
import type { FloorMessage } from './messages.ts';
import type { FloorSettings } from './site.ts';

const nameOf = (role: Role) => `floor.${role}`;
const NOBODY = { exist: () => false, listen: () => () => undefined };

export type Brokers = Awaited<ReturnType<typeof openBrokers>>;

/** Connects a role to Kafka and RabbitMQ, and declares its topic and its queue. Messages are sent from memory, with no outbox. */
export async function openBrokers(role: Role, { kafka, rabbitmq }: FloorSettings) {
  const ca = readFileSync(kafka.caFile ?? '', 'utf8');
  const sasl = { mechanism: 'plain' as const, username: kafka.username, password: kafka.password };
  const log = await openKafkaLog({ brokers: kafka.brokers, clientId: role, clock, random, tls: { ca }, sasl });
  const ensureTopics = (roles: Role[]) =>
    log.ensureTopics(roles.map((each) => ({ name: nameOf(each), partitions: 4 })));
  await ensureTopics([role]);
  const connection = await amqp.connect(rabbitmq.url, { ca, noDelay: true });
  coalesceWrites(socketOf(connection));
  const channel = await connection.createConfirmChannel();
  await channel.assertQueue(nameOf(role), { arguments: { 'x-queue-type': 'quorum' } });
  return {
    publish(events: FloorMessage[]): void {
      void log.publish(
        nameOf(role),
        events.map((envelope) => ({ key: envelope.partitionkey, envelope })),
      );
    },
    send(to: Role, command: FloorMessage): void {
      channel.sendToQueue(nameOf(to), Buffer.from(JSON.stringify(command)), { persistent: true });
    },
    /** @param rests whether batches may gather, as those of a view that nobody waits for */
    async subscribe(from: Role[], rests: boolean, handle: (events: FloorMessage[]) => Promise<unknown>): Promise<void> {
      await ensureTopics(from);
      const options = {
        group: nameOf(role),
        topics: from.map(nameOf),
        ...(rests && { gatherMs: 50, waiters: NOBODY }),
      };
      await log.subscribe(
        options,
        async (batch) => void (await handle(batch.map(({ envelope }) => envelope as FloorMessage))),
      );
    },
    async consume(handle: (command: FloorMessage) => Promise<unknown>): Promise<void> {
      const acks = new AckBatcher(channel);
      await channel.prefetch(200);
      await channel.consume(nameOf(role), (message) => {
        if (message) void handle(JSON.parse(message.content.toString()) as FloorMessage).then(() => acks.ack(message));
      });
    },
  };
}
