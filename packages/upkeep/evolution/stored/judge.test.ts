import { expect, test } from '@jest/globals';
import { contract, id, on, service, worker, z } from 'tradewind';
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
