import { expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { startKafkaOnZooKeeper } from '../../../test/brokers/containers.ts';
import { versionOf } from '../../../test/brokers/images.ts';
import { messageNumber, messages, readTopic } from '../conformance/harness.ts';
import { openKafkaLog } from './log.ts';

/** These tests need Kafka 3, since Kafka 4 has no ZooKeeper: `make test-brokers KAFKA_IMAGE=apache/kafka:3.9.1`. */
const testOnKafka3 = Number(versionOf('kafka').split('.')[0]) < 4 ? test : test.skip;

testOnKafka3('on a cluster with ZooKeeper topics are created and used, whichever broker is asked first', async () => {
  const server = await startKafkaOnZooKeeper();
  try {
    for (const client of ['kafkajs', 'platformatic'] as const)
      for (const broker of server.brokers) {
        const log = await openKafkaLog({
          brokers: [broker],
          client,
          clientId: 'zookeeper',
          clock: systemClock,
          random: systemRandom,
        });
        const name = `topic-${client}-${broker.replace(':', '-')}`;
        await log.ensureTopics([{ name, partitions: 1 }]);
        await log.publish(name, messages(10));
        expect((await readTopic(log, name)).map(messageNumber)).toEqual([...Array(10).keys()]);
        await log.close();
      }
  } finally {
    await server.remove();
  }
});
