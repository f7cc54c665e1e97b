import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

/**
 * The consumer that is scaled. It handles each record by 50 ms of waiting, so throughput grows with the pods even where
 * the machine's CPU does not. A record says until when it takes that time, so that a burst can end.
 */
const { BROKER, TOPIC } = process.env;
const consumer = new kafkajs.Kafka({ brokers: [BROKER], logLevel: kafkajs.logLevel.ERROR }).consumer({
  groupId: TOPIC,
  sessionTimeout: 10_000,
  heartbeatInterval: 1_000,
});
process.once('SIGTERM', () => void consumer.disconnect().then(() => process.exit(0)));
await consumer.connect();
await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
await consumer.run({
  autoCommitInterval: 250,
  eachMessage: async ({ message }) => {
    if (Number(message.value) > Date.now()) await sleep(50);
  },
});
