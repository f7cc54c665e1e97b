import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import * as fc from 'fast-check';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { message, messageNumber, messages, until } from '../conformance/harness.ts';
import { encodeMessage } from '../message.ts';
import type { Log, LogRecord, Message } from '../port.ts';
import { openPostgresLog } from './log.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let log: Log;
let sql: pg.Client;
let topics = 0;
/** The log's clock stands still unless a test moves it, so no poll is due and no kept record expires. */
let elapsed = 0;

beforeAll(async () => {
  database = await testDatabase();
  const clock = { ...systemClock, elapsed: () => elapsed };
  log = await openPostgresLog({ url: database.url, clock, random, wakeup: localWakeup(), lingerMs: 0 });
  sql = await connectTo(database.url);
});

afterAll(async () => {
  await Promise.all([log.close(), sql.end()]);
  await database.drop();
});

async function createTopic(): Promise<{ topic: string; id: number }> {
  const topic = `topic-${(topics += 1)}`;
  await log.ensureTopics([{ name: topic, partitions: 1 }]);
  const { rows } = await sql.query<{ id: number }>('select max(partition_id) as id from log.partitions');
  return { topic, id: rows[0]!.id };
}

/** Publishes a record without a template, and sends no wakeup. */
const publishPlainly = (id: number, one: Message) =>
  sql.query(`select log.publish($1, '{1}', $2, '{1}', '{0}')`, [[id], encodeMessage(one)]);

describe('templates', () => {
  test('no record is written with the id of a template that the database has lost', async () => {
    const { topic, id } = await createTopic();
    const one = { key: 'k', envelope: { ...message('k', 0).envelope, type: 'lost.with.a.restore' } };
    await log.publish(topic, [one]);
    await sql.query(`update log.templates set template = 'another' where template like '%lost.with.a.restore%'`);
    await expect(log.publish(topic, [one])).rejects.toMatchObject({ code: 'log-unavailable' });
    await log.publish(topic, [one]);
    const { rows } = await sql.query('select message from log.records where partition_id = $1 and record_offset > 0', [
      id,
    ]);
    expect(rows).toEqual([{ message: encodeMessage(one) }]);
  });

  test('the view of records has the text of every message, whatever is in it', async () => {
    const { topic, id } = await createTopic();
    const pieces = fc.constantFrom(
      '%',
      '%s',
      '%1$s',
      '"',
      '\\',
      '\u0000',
      '\u0001',
      '\u0002',
      '\n',
      '\ud800',
      'é',
      'u',
      '0',
      ',',
    );
    const text = fc.string({ unit: pieces, maxLength: 4 });
    const any = fc
      .tuple(text, text, text, fc.oneof(text, fc.jsonValue({ maxDepth: 2 })))
      .map(([key, type, name, data]) => ({
        key,
        envelope: { ...message(key, 0, data).envelope, type, [name]: data, traceparent: undefined },
      }));
    const sent = [
      ...(await fc.sample(any, { seed: 1, numRuns: 100 })),
      message('large', 0, 'x'.repeat(20_000)),
      { key: 'long-type', envelope: { ...message('k', 0).envelope, type: 'x'.repeat(4_000) } },
    ];
    await log.publish(topic, sent);
    const { rows } = await sql.query<{ message: string }>(
      'select message from log.records where partition_id = $1 order by record_offset',
      [id],
    );
    expect(rows.map((row) => row.message)).toEqual(sent.map(encodeMessage));
  });

  test('a small message is stored in less than half of its length', async () => {
    const { topic, id } = await createTopic();
    await log.publish(topic, messages(10));
    const { rows } = await sql.query<{ length: number }>(
      'select max(length(body)) as length from log.entries where partition_id = $1',
      [id],
    );
    expect(rows[0]!.length).toBeLessThan(encodeMessage(message('key-0', 0)).length / 2);
  });
});

describe('a member in the process of the publisher', () => {
  /** Starts a member that waits in its first batch until `resume` is called. */
  async function pausedMember() {
    const { topic, id } = await createTopic();
    const seen: LogRecord[] = [];
    const { promise, resolve: resume } = Promise.withResolvers<void>();
    await log.subscribe({ group: topic, topics: [topic] }, async (batch) => {
      seen.push(...batch);
      await promise;
    });
    await log.publish(topic, [message('key', 0)]);
    await until('the first batch has begun', () => seen.length === 1);
    const resumeUntil = async (count: number) => {
      resume();
      await until('all records came', () => seen.length >= count);
      return seen;
    };
    return { topic, id, resumeUntil };
  }
  const changeStoredKeys = (id: number) =>
    sql.query(`update log.entries set body = 'changed-' || body where partition_id = $1 and record_offset > 0`, [id]);

  test('gets the records as they are stored, without reading them, even if the publisher changes its objects', async () => {
    const { topic, id, resumeUntil } = await pausedMember();
    const data = { n: 1, gone: undefined };
    await log.publish(topic, [message('key', 1, data), message('key', 2)]);
    data.n = 7;
    const stored = await log.read(topic, 0, 0, 10);
    await changeStoredKeys(id);
    expect(await resumeUntil(3)).toStrictEqual(stored);
  });

  test('reads from the database when it lags', async () => {
    const { topic, id, resumeUntil } = await pausedMember();
    await log.publish(topic, [message('key', 1)]);
    await changeStoredKeys(id);
    elapsed += 1_100;
    expect((await resumeUntil(2)).map(({ key }) => key)).toEqual(['key', 'changed-key']);
  });

  test('skips no record that another process published in between, also one without a template', async () => {
    const { topic, id, resumeUntil } = await pausedMember();
    await log.publish(topic, [message('key', 1)]);
    await publishPlainly(id, message('key', 2));
    await log.publish(topic, [message('key', 3)]);
    expect((await resumeUntil(4)).map(messageNumber)).toEqual([0, 1, 2, 3]);
  });
});
