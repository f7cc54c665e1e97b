import { test } from 'node:test';
import { simulate } from 'tradewind/testing';

test('the invariants hold while processes crash and servers fail', async () => {
  await simulate(new URL('./system.ts', import.meta.url), { seeds: 10 });
});
