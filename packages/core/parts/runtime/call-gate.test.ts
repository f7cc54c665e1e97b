import { expect, test } from '@jest/globals';
import { CallGate } from './call-gate.ts';

test('the gate stays open for a while between two closures', () => {
  const gate = new CallGate();
  gate.close(0)!.open(12_000);
  expect(gate.close(17_000)).toBeUndefined();
  expect(gate.close(18_000)).toBeDefined();
});
