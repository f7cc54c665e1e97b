import { afterEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { messages } from '../conformance/harness.ts';
import { openKafkaLog, type KafkaLog } from './log.ts';

let log: KafkaLog;
afterEach(() => log.close());

test.each(['kafkajs', 'platformatic'] as const)(
  'through %s, a survey has the offsets of all groups and topics whose lag was read, and of no others',
  async (client) => {
    log = await openKafkaLog({ brokers: sharedServers().kafka, client, clientId: 'any', clock, random, tryMs: 60_000 });
    const [topic, empty] = [`survey-${random.id()}`, `empty-${random.id()}`];
    // A name of over 126 bytes has a length of two bytes in the request.
    const [ahead, behind, unknown] = [`ahead-${topic}`, `${'ü'.repeat(70)}-${topic}`, `unknown-${topic}`];
    await log.ensureTopics([topic, empty].map((name) => ({ name, partitions: 3 })));
    await log.publish(topic, messages(30));
    await log.seek(ahead, topic, 'end');
    await log.seek(ahead, empty, 'end');
    await log.seek(behind, topic, { partition: 2, offset: 1 });
    await Promise.all([log.lag(ahead), log.lag(behind)]);
    const ends = new Map([
      [topic, (await log.ends(topic)).map(({ next }) => next)],
      [empty, [0, 0, 0]],
    ]);

    const subjects = { groups: new Set([ahead, behind, unknown]), topics: new Set([topic, empty, 'never-created']) };
    expect(await log.inspector.survey(subjects)).toEqual({
      ends,
      committed: new Map<string, unknown>([
        [ahead, ends],
        [behind, new Map([[topic, [undefined, undefined, 1]]])],
      ]),
    });
    await log.seek(behind, topic, 'end');
    expect((await log.inspector.survey(subjects)).committed.get(behind)?.get(topic)).toEqual(ends.get(topic));
  },
);
