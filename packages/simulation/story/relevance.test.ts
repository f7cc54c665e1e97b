import { expect, test } from '@jest/globals';
import type { Moment } from './moment.ts';
import { keepRelevant } from './relevance.ts';

const commit = (id: string, stream: string): Moment =>
  ({
    kind: 'commit',
    service: 'rooms',
    streams: [stream],
    events: [{ correlationid: id }],
    commands: [],
  }) as never;
const booking = (id: string, roomId: string): Moment[] => [
  {
    kind: 'request',
    who: id,
    service: 'bookings',
    method: 'POST',
    path: '/bookings',
    body: { id, roomId },
    answer: {},
  },
  commit(id, `room-${roomId}`),
  { kind: 'call', service: 'bookings', port: 'bank', method: 'charge', args: `'${id}'`, result: '' },
];
const fault: Moment = { kind: 'fault', text: 'the log is down' };
const [first, rival, other] = [booking('guest-1', '101'), booking('guest-2', '101'), booking('guest-11', '102')];
const moments = [commit('101', 'room-101'), ...first, ...other, fault, ...rival];

test.each(['guest-1', '101'])(
  'a breach of %s keeps the faults, and all that has written to the same streams',
  (subject) => {
    expect(keepRelevant(moments, { subject, detail: 'is wrong' })).toEqual({
      kept: [moments[0], ...first, fault, ...rival],
      leftOut: ['guest-11'],
    });
  },
);

test('a breach that names no id keeps everything', () => {
  expect(keepRelevant(moments, { subject: '', detail: 'the sum is wrong' })).toEqual({ kept: moments, leftOut: [] });
});
