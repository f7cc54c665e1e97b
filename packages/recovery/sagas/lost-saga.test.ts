import { expect, test } from '@jest/globals';
import type { SagaDefinition } from '@tradewind/sagas/definition.ts';
import { planLostSaga } from './lost-saga.ts';
import type { Trace } from './trace.ts';

const NAMES = ['charge', 'route', 'label'];
const definition = {
  plan: { steps: NAMES.map((name) => [name]), undo: { charge: 'refund' } },
  steps: new Map(NAMES.map((name) => [name, { kind: 'command' }])),
} as Partial<Record<keyof SagaDefinition, unknown>> as SagaDefinition;
const answerTo = (step: string) =>
  ({ step, type: 'answer', commandId: step, input: { type: 'done' }, envelope: { time: '2030-01-01' } }) as Trace;

test.each([
  [['charge'], { unseen: ['route'], passed: [] }],
  [['charge', 'route'], { unseen: ['label'], passed: [] }],
  [['route'], { unseen: ['charge', 'label'], passed: ['charge'] }],
])('a lost saga with answers to %j has lost the answers of the steps before them', (answered, expected) => {
  expect(planLostSaga(definition, answered.map(answerTo), 0)).toMatchObject({ sent: answered, ...expected });
});
