import { expect, test } from '@jest/globals';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { partitionChannel } from '../group/member.ts';
import { LogHints } from './hints.ts';

const topic = 'inn';
const channel = (partition: number) => partitionChannel({ topic, partition });
const record = (partition: number, id: string) => ({
  partition,
  offset: 0,
  at: 0,
  key: id,
  envelope: { id } as Envelope,
  size: 0,
});

test('a quiet hint that is held goes out once, with the next commit, and an urgent one is never held', () => {
  const sent: string[] = [];
  const hints = new LogHints(localWakeup(), (names) => sent.push(...names));
  hints.wakeupFor({ group: 'saga', topics: [topic], isUrgent: ({ id }) => id === 'answer' });
  hints.announce(topic, [record(0, 'note'), record(1, 'note'), record(2, 'answer')], true);
  expect(sent.splice(0)).toEqual([channel(2)]);
  hints.announce(topic, [record(0, 'note')]);
  hints.flush();
  expect(sent).toEqual([`quiet ${channel(0)}`, `quiet ${channel(1)}`]);
});
