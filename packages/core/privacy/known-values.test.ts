import { expect, test } from '@jest/globals';
import { KnownValues } from './known-values.ts';

function open() {
  let epoch = 0;
  const keyring = { epoch: () => epoch, forget: () => void (epoch += 1) };
  return { keyring, known: new KnownValues(keyring) };
}

test('a value stays known to a call in flight, however many people are erased meanwhile', () => {
  const { keyring, known } = open();
  known.add('Ada Quinn');
  for (const other of ['Bea', 'Cem', 'Dora']) {
    keyring.forget();
    known.add(other);
  }
  expect(known.hideIn('no mail for Ada Quinn')).toBe('no mail for [hidden]');
});

test('a value is dropped only after the caches that could hold it', () => {
  const { keyring, known } = open();
  for (let at = 0; at <= 100_000; at += 1) known.add(`name ${at}.`);
  expect([keyring.epoch(), known.hideIn('name 0. name 50000.')]).toEqual([2, 'name 0. [hidden]']);
});
