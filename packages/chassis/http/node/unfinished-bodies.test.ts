import { expect, test } from '@jest/globals';
import { UnfinishedBodies } from './unfinished-bodies.ts';

test('the address that holds the most makes room, also for an older body of another', () => {
  const [unfinished, dropped] = [new UnfinishedBodies(10_000), new Array<string>()];
  const begin = (address: string, name: string) => unfinished.begin(address, () => dropped.push(name));
  begin('slow', 'upload').add(2_000);
  const ended = begin('greedy', 'ended');
  ended.add(7_000);
  ended.end();
  for (const name of ['a', 'b', 'c', 'd']) begin('greedy', name).add(3_000);
  expect(dropped).toEqual(['a', 'b']);
});
