import { expect, test } from '@jest/globals';
import { runTradewind } from '../../../../test/harness/run-tradewind.ts';
import { parseMoment } from './moment.ts';

test.each([
  '15m',
  '2030-01-31T13:45Z',
  '2030-01-31T14:45:00+01:00',
  '2030-01-31 13:45:00.000000+00',
  '2030-01-31 10:15:00 -0330',
])('at two, %s is a quarter to two', (text) =>
  expect(parseMoment(text, Date.parse('2030-01-31T14:00Z')).toISOString()).toBe('2030-01-31T13:45:00.000Z'),
);

test.each([
  ['restore rooms', 'name a moment before it'],
  ['restore --to 1m', 'name the services'],
  ['restore rooms --all --to 1m', 'not both'],
  ['restore rooms --to 2020-01-31T14:00', 'with its zone'],
  ['restore rooms --to 2020-02-30T14:00Z', 'with its zone'],
  ['restore rooms --to 2999-01-31T14:00Z', 'in the future'],
  ['restore rooms --to 1m --replace', 'always kept'],
  ['restore rooms --to 1m --topology embedded', 'are for a cluster'],
  ['restore rooms --to 1m --skip-numbers 1.5', 'a whole number'],
  ['restore --rehearse --skip-numbers 5', 'changes no sequence'],
  ['restore monday --skip-numbers 5 --topology embedded', 'is for a cluster'],
  ['backup monday', 'leave the folder out'],
])('%s is refused before a cluster is asked', async (words, cause) => {
  const { code, err } = await runTradewind('', ['--topology', 'kind', '--context', 'none', ...words.split(' ')]);
  expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining(cause) });
});
