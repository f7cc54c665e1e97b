import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { ManualClock } from './conformance/manual-clock.ts';
import { DurableLog, MemoryPartition } from './memory/durable.ts';
import { memoryLog } from './memory/log.ts';
import { PartitionWatch } from './partition-watch.ts';

test('each change of a topic is one error in the log, and topics may differ from each other', async () => {
  const [clock, durable] = [new ManualClock(), new DurableLog()];
  const log = memoryLog({ clock, durable });
  await log.ensureTopics([
    { name: 'own', partitions: 6 },
    { name: 'read', partitions: 3 },
  ]);
  const lines: unknown[] = [];
  const logger = pino({ level: 'error' }, { write: (line) => void lines.push(JSON.parse(line)) });
  const written = { topic: 'own', pin: async () => 4 };
  const watch = new PartitionWatch({ log, clock, logger, metrics: new Registry(), topics: ['own', 'read'], written });
  watch.start();
  await clock.advance(100_000);
  expect(lines).toMatchObject([{ topic: 'own', partitions: 6, expected: 4 }]);
  durable.topic('read').partitions.push(new MemoryPartition());
  await clock.advance(100_000);
  expect(lines).toMatchObject([{ topic: 'own' }, { topic: 'read', partitions: 4, expected: 3 }]);
  await watch.stop();
});
