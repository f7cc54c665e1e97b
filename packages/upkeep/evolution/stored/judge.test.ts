import { describe, expect, test } from '@jest/globals';
import { contract, id, on, renamed, service, worker, z } from 'tradewind';
import { recordOf } from '../record.ts';
import { judgeStore } from './judge.ts';

const order = z.object({ orderId: id });
const orders = contract('orders', { events: { Placed: order } });
const [shop, withCommand] = [contract('shop', {}), contract('shop', { commands: { OnHold: order } })];
const run = () => undefined;
const releases = {
  reaction: service(shop, [on(orders.Placed).run(run)]),
  command: service(withCommand, [worker(withCommand.OnHold, { run })]),
};

test.each<[keyof typeof releases, string[], RegExp[]]>([
  ['reaction', [], [/^the reaction placed is gone.* shop\.on-placed: .*name: 'placed'.*abandoned: \['placed'\]/]],
  ['reaction', ['placed'], []],
  ['command', [], [/^the command OnHold is gone.*formerly: 'OnHold'.*abandoned: \['OnHold'\]/]],
  ['command', ['OnHold'], []],
])('the warning about a removed %s names cures that work, with abandoned: %j', (kind, abandoned, texts) => {
  const declared = service(shop, [], { abandoned });
  const records = { last: recordOf(releases[kind]), current: recordOf(declared) };
  const stored = { events: [], openSagas: [], isComplete: true, hasRun: false, hasRunExactly: false };
  const found = judgeStore({ declared, ...records, ...stored });
  expect(found.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringMatching(text)));
});

describe('an optional field of a stored event', () => {
  const withField = (name: string) => order.extend({ [name]: z.int().optional() });
  const release = (Sold: never) => service(contract('till', { events: { Sold } }), []);

  test.each([
    [
      'renamed',
      withField('rebate'),
      [[true, /discount, which is gone, while rebate is new.*renamed\(schema, \{ rebate: 'discount' \}\)/]],
    ],
    ['removed', order, [[false, /discount, which is gone/]]],
    ['renamed with its former name', renamed(withField('rebate'), { rebate: 'discount' }), []],
  ] as const)('that is %s', (_, schema, expected) => {
    const declared = release(schema as never);
    const records = { last: recordOf(release(withField('discount') as never)), current: recordOf(declared) };
    const stored = { events: [], openSagas: [], isComplete: false, hasRun: false, hasRunExactly: false };
    expect(judgeStore({ declared, ...records, ...stored })).toEqual(
      expected.map(([harms, text]) => ({ harms, text: expect.stringMatching(text) })),
    );
  });
});
