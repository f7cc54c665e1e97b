import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import type { LogRecord } from '../port.ts';
import { ReadTypes } from './read-types.ts';

const fleet = contract('fleet', { events: { Rented: z.object({}), Washed: z.object({}) } });
const recordOf = (name: string) => ({ envelope: { type: `tradewind.fleet.${name}.v1` } }) as LogRecord;

test("the first record of a newer release's type has the group's types read again, and one of a known type has not", () => {
  const types = new ReadTypes([fleet.Rented]);
  types.learn([], 0);
  expect(['rented', 'washed', 'checked'].map((name) => types.isOutdatedFor(recordOf(name), 100))).toEqual([
    false,
    false,
    true,
  ]);
  types.learn([], 100);
  expect([200, 1_600].map((now) => types.isOutdatedFor(recordOf('checked'), now))).toEqual([false, true]);
});
