import { expect, test } from '@jest/globals';
import { contract, type Contract } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import type { AggregateRules } from './fold.ts';
import { snapshotSchemaOf } from './snapshot-schema.ts';

const payment = z.object({ amount: z.int() });
const bank = contract('bank', { events: { Paid: payment } });
const rules: AggregateRules = {
  name: 'account',
  id: 'accountId',
  snapshots: 'first',
  initial: 0,
  decide: {},
  evolve: { Paid: (paid) => Number(paid) + 1 },
};
const keepsSnapshots = (changes: Partial<AggregateRules>, messages: Contract = bank) =>
  snapshotSchemaOf({ ...rules, ...changes }, messages) === snapshotSchemaOf(rules, bank);

test('snapshots are left behind when evolve, initial, an upcaster or their name changes', () => {
  const Paid = versions(payment).next(payment, ({ amount }) => ({ amount: 100 * amount }));
  expect({
    evolve: keepsSnapshots({ evolve: { Paid: (paid) => Number(paid) + 2 } }),
    initial: keepsSnapshots({ initial: 1 }),
    upcaster: keepsSnapshots({}, contract('bank', { events: { Paid } })),
    name: keepsSnapshots({ snapshots: 'second' }),
  }).toEqual({ evolve: false, initial: false, upcaster: false, name: false });
});

test('snapshots stay when only decide, or the spelling of evolve, changes', () => {
  expect(keepsSnapshots({ decide: { Pay: () => [] }, evolve: { Paid: (sum) => Number(sum) + 1 } })).toBe(true);
});
