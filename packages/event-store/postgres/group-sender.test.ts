import { expect, test } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';
import { GroupSender } from './group-sender.ts';

interface Item {
  name: string;
  keys: string[];
  locks: number;
}

/** Creates a sender whose groups complete when the test says so. */
function createSender(limits: { width?: number; size?: number; locks?: number } = {}) {
  const sent: { names: string[]; end(failing?: string): void }[] = [];
  const groups = new GroupSender<Item, string>({
    width: 2,
    size: 64,
    locks: 1_000,
    ...limits,
    onSettled: () => undefined,
    now: () => 0,
    send: (group) =>
      new Promise((resolve) => {
        sent.push({
          names: group.map(({ name }) => name),
          end: (failing) =>
            resolve(
              group.map(({ name }) =>
                name === failing
                  ? { status: 'rejected', reason: new Error(name) }
                  : { status: 'fulfilled', value: name },
              ),
            ),
        });
      }),
  });
  const ended: string[] = [];
  const add = (name: string, ...keys: string[]): void => {
    groups.add({ name, keys, locks: keys.length }).then(
      (value) => ended.push(value),
      () => ended.push(`${name} failed`),
    );
  };
  return { sent, ended, add, names: () => sent.map(({ names }) => names.join(' ')) };
}

test('a single item is sent at once, and those that come meanwhile are sent together', async () => {
  const { sent, add, names } = createSender({ width: 1 });
  add('a', 'k1');
  expect(names()).toEqual(['a']);
  add('b', 'k2');
  add('c', 'k3');
  await turn();
  expect(names()).toEqual(['a']);
  sent[0]!.end();
  await turn();
  await turn();
  expect(names()).toEqual(['a', 'b c']);
});

test('items that share a key go one after another, in the order they came', async () => {
  const { sent, ended, add, names } = createSender();
  add('a', 'x');
  add('b', 'x', 'y');
  add('c', 'y');
  add('d', 'z');
  await turn();
  expect(names()).toEqual(['a', 'd']);
  sent[0]!.end();
  await turn();
  await turn();
  expect(names()).toEqual(['a', 'd', 'b']);
  sent[2]!.end();
  await turn();
  await turn();
  expect(names()).toEqual(['a', 'd', 'b', 'c']);
  expect(ended).toEqual(['a', 'b']);
});

test('one that fails lets those behind it go on, and the others of its group have their own results', async () => {
  const { sent, ended, add, names } = createSender({ width: 1 });
  add('first', 'k');
  add('a', 'x');
  add('b', 'y');
  add('c', 'x');
  sent[0]!.end();
  await turn();
  await turn();
  sent[1]!.end('a');
  await turn();
  await turn();
  expect(ended).toEqual(['first', 'a failed', 'b']);
  expect(names()).toEqual(['first', 'a b', 'c']);
});

test('neither the number of groups in flight nor their size exceeds its limit', async () => {
  const { sent, add, names } = createSender({ width: 2, size: 2, locks: 4 });
  add('a', 'a');
  add('b', 'b');
  add('c', 'c');
  add('d', 'd1', 'd2', 'd3');
  add('e', 'e1', 'e2');
  add('f', 'f1', 'f2', 'f3', 'f4', 'f5');
  await turn();
  expect(names()).toEqual(['a', 'b c']);
  for (let n = 0; n < 5; n += 1) {
    sent[n]?.end();
    await turn();
    await turn();
  }
  expect(names()).toEqual(['a', 'b c', 'd', 'e', 'f']);
});

test('one key named twice by an item does not make it wait for itself', async () => {
  const { add, names } = createSender();
  add('a', 'x', 'x');
  expect(names()).toEqual(['a']);
});
