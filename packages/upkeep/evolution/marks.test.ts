import { expect, test } from '@jest/globals';
import type { Part } from '@tradewind/core/parts/part.ts';
import { service } from '@tradewind/core/services/service.ts';
import { contract, type Contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { checkContracts } from './check.ts';
import { recordOf } from './record.ts';
import { releaseRecordOf } from './release-record.ts';

const names = {
  plain: z.string(),
  staged: personal(z.string(), { subject: 'guestId', setting: 'SEAL' }),
  sealed: personal(z.string(), { subject: 'guestId' }),
};

function release(name: keyof typeof names) {
  const guests: Contract = contract('guests', {
    events: { Joined: z.object({ guestId: z.string(), name: names[name] }) },
  });
  const reader: Part = { kind: 'custom', needs: () => ({ reads: Object.values(guests.events) }), create: () => ({}) };
  const writer: Part = { kind: 'custom', create: () => ({}) };
  return [service(guests, [writer]), service(contract('mail'), [reader])];
}

test.each([
  ['plain', 'sealed', [{ code: 'mark-added', field: 'name', services: ['guests', 'mail'] }]],
  ['plain', 'staged', []],
  ['staged', 'sealed', []],
  ['sealed', 'sealed', []],
  ['sealed', 'plain', [{ code: 'mark-removed', field: 'name' }]],
  ['staged', 'plain', [{ code: 'mark-removed', field: 'name' }]],
] as const)('a field that was %s and is %s', (before, now, findings) => {
  expect(checkContracts(release(now), release(before).map(releaseRecordOf)).findings).toMatchObject([...findings]);
});

test('a record without marks says nothing about them', () => {
  expect(checkContracts(release('sealed'), release('sealed').map(recordOf)).verdict).toBe('compatible');
});
