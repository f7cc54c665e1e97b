import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { Registry } from 'prom-client';
import { APPEND, DELIVER_COMMAND, DELIVER_EVENTS, PUBLISH, towardsAdapter, towardsPart } from './stages.ts';

const runtime = { clock, random: seededRandom(1), logger: systemLogger({ level: 'silent' }), metrics: new Registry() };

test('a service without mechanisms has only the stages that all services need', () => {
  const inner = () => undefined;
  const listPresent = (stages: object) =>
    Object.entries(stages).flatMap(([name, stage]) => (stage(inner, { runtime }) ? name : []));
  expect(listPresent(APPEND)).toEqual(['namePrincipal']);
  expect(listPresent(PUBLISH)).toEqual(['namePrincipal']);
  expect(listPresent(DELIVER_COMMAND)).toEqual(['actAsSender', 'count']);
  expect(listPresent(DELIVER_EVENTS)).toEqual(['actAsSystem']);
});

test('a message meets the stages in the order of their list, in either direction', () => {
  type Send = (text: string) => string;
  const sending = (name: string) => (inner: Send) => (text: string) => inner(`${text} ${name}`);
  const send = towardsAdapter<Send>({ a: sending('a'), b: sending('b') }, (text) => `${text} adapter`, { runtime });
  expect(send('part')).toBe('part a b adapter');

  type Consume = (handle: Send) => string;
  const delivering = (name: string) => (inner: Consume) => (handle: Send) => inner(sending(name)(handle));
  const stages = { a: delivering('a'), b: delivering('b') };
  const consume = towardsPart<Consume>(stages, (handle) => handle('adapter'), { runtime });
  expect(consume((text) => `${text} part`)).toBe('adapter a b part');
});
