import { expect, test } from '@jest/globals';
import { memoryKeyStore } from '../memory/store.ts';
import type { KeyStore } from '../port.ts';
import { withBatches } from './batched.ts';

test('concurrent requests share one write and one lookup, and each gets only the keys that it has asked for', async () => {
  const [inner, calls] = [memoryKeyStore(), new Array<string>()];
  const store = withBatches({
    ...inner,
    add: (keys) => (calls.push('add'), inner.add(keys)),
    find: (subjects) => (calls.push('find'), inner.find(subjects)),
  });
  const people = Array.from({ length: 20 }, (_, at) => `p-${at}`);
  const found = await Promise.all(
    people.map((subject) => store.add([{ subject, secret: subject }]).then(() => store.find([subject, 'nobody']))),
  );
  expect(found).toEqual(people.map((subject) => new Map([[subject, [subject]]])));
  expect(calls).toEqual(['add', 'find']);
});

test('a lookup after an erasure does not get the answer of one that began before it', async () => {
  const [inner, read, gate] = [memoryKeyStore(), Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const find: KeyStore['find'] = (subjects) => inner.find(subjects).finally(() => (read.resolve(), gate.promise));
  const store = withBatches({ ...inner, find });
  await store.add([{ subject: 'ada', secret: 'one' }]);
  const before = store.find(['ada']);
  await read.promise;
  await store.erase([{ subject: 'ada', by: 'olga', at: '2027-01-01T00:00:00.000Z' }]);
  const after = store.find(['ada']);
  gate.resolve();
  expect([(await before).get('ada'), (await after).get('ada')]).toEqual([['one'], 'erased']);
});

test('an id that the store refuses fails no other lookup', async () => {
  const inner = memoryKeyStore();
  const find: KeyStore['find'] = (subjects) =>
    subjects.includes('\0') ? Promise.reject(new Error('invalid byte sequence')) : inner.find(subjects);
  const store = withBatches({ ...inner, find });
  const outcomes = await Promise.allSettled([store.find(['\0']), store.find(['ada'])]);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});
