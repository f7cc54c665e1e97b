import { expect, test } from '@jest/globals';
import { CallGate } from './call-gate.ts';

test('the gate stays open for a while between two closures to all calls', () => {
  const gate = new CallGate();
  gate.close(0, true)!.open(12_000);
  expect(gate.close(17_000, true)).toBeUndefined();
  expect(gate.close(18_000, true)).toBeDefined();
});

test('a closure to suspects keeps only the next suspect out', () => {
  const gate = new CallGate();
  const closure = gate.close(0, false)!;
  expect([gate.closedAt, gate.close(1, false)]).toEqual([undefined, undefined]);
  closure.open(2);
  expect(gate.close(3, false)).toBeDefined();
});
