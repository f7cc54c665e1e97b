import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type { Log, Message } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { Session } from '../session.ts';
import { findTopicMisfit } from './check-topic.ts';
import { copyLog } from './copy-log.ts';
import { OldLog } from './old-log.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let session: Session;
let old: Log;
let from: OldLog;
/** Another log in PostgreSQL takes the copy here. platform/run/move/move.brokers.test.ts copies to Kafka. */
let to: Log;
let topic: string;
let published = 0;

beforeAll(async () => {
  database = await testDatabase();
  session = await Session.open(database.url, 'write');
  await session.run('create schema old; create schema fresh');
  const open = (schema: string) =>
    openPostgresLog({ url: inSchema(database.url, schema), clock, random, wakeup: localWakeup() });
  [old, to] = [await open('old'), await open('fresh')];
  from = new OldLog(session, 'old__log');
});
afterAll(async () => {
  await Promise.all([old.close(), to.close(), session.close()]);
  await database.drop();
});
beforeEach(async () => {
  topic = `topic-${random.id()}`;
  for (const log of [old, to]) await log.ensureTopics([{ name: topic, partitions: 3 }]);
});

function messages(count: number): Message[] {
  return Array.from({ length: count }, () => {
    const id = String((published += 1));
    return { key: `key ${published % 17}`, envelope: { id, type: 'said', time: '2030-01-01T00:00:00Z' } as Envelope };
  });
}

const copy = (onRecords: () => void = () => undefined, { signal } = new AbortController()) =>
  copyLog({ from, to, signal, onRecords }, [topic]);

async function contentOf(log: Log) {
  const ends = await log.ends(topic);
  const records = await Promise.all(ends.map(({ partition }) => log.read(topic, partition, 0, 5_000)));
  return { ends, records: records.flat().map((record) => ({ ...record, at: 0 })) };
}

test('an interrupted copy goes on, and every record, duplicate and group keeps its offset', async () => {
  const twice = messages(10);
  await old.publish(topic, [...twice, ...messages(1_500), ...twice]);
  await old.seek('readers', topic, { partition: 1, offset: 5 });
  const interrupt = new AbortController();
  await expect(copy(() => interrupt.abort(), interrupt)).rejects.toMatchObject({ name: 'AbortError' });
  expect(await findTopicMisfit(from, to, topic)).toBeUndefined();
  await old.publish(topic, messages(20));
  await copy();
  expect(await contentOf(to)).toEqual(await contentOf(old));
  expect(await to.lag('readers')).toEqual(await old.lag('readers'));
});

test('a partition whose beginning was deleted begins at the same offset', async () => {
  await old.publish(topic, messages(60));
  await old.truncate(topic, 0, 4);
  await copy();
  await old.publish(topic, messages(60));
  await old.truncate(topic, 1, (await old.ends(topic))[1]!.next);
  await copy();
  expect(await contentOf(to)).toEqual(await contentOf(old));
  expect(await findTopicMisfit(from, to, topic)).toBeUndefined();
});

test('a record of another writer ends the copy, and the topic is refused from then on', async () => {
  await old.publish(topic, messages(2_500));
  let strays = messages(17);
  const meddling: Log = {
    ...to,
    publish: async (name, batch) => {
      await to.publish(name, strays);
      strays = [];
      return to.publish(name, batch);
    },
  };
  const route = { from, to: meddling, signal: new AbortController().signal, onRecords: () => undefined };
  await expect(copyLog(route, [topic])).rejects.toThrow('something else writes to that topic');
  expect(await findTopicMisfit(from, to, topic)).toMatch('has other records than the old database');
});

test('a topic with another number of partitions is refused', async () => {
  await old.ensureTopics([{ name: 'wide', partitions: 2 }]);
  expect(await findTopicMisfit(from, to, 'wide')).toBeUndefined();
  await to.ensureTopics([{ name: 'wide', partitions: 4 }]);
  expect(await findTopicMisfit(from, to, 'wide')).toMatch('has 4 partitions on the new servers, and 2 in the old');
});
