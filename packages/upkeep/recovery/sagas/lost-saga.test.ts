import { expect, test } from '@jest/globals';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { planLostSaga } from './lost-saga.ts';
import type { Trace } from './trace.ts';

const parcel = z.object({ parcelId: z.string() });
const post = contract('post', {
  commands: { Charge: parcel, Refund: parcel, Route: parcel, Label: parcel },
  events: { Charged: parcel, Refunded: parcel, Routed: parcel, Labelled: parcel },
});
const { definition } = saga(post, 'shipment', { input: parcel, id: 'parcelId' })
  .step(post.Charge, { done: post.Charged })
  .undo(post.Refund, { done: post.Refunded })
  .step(post.Route, { done: post.Routed, mayStay: true })
  .step(post.Label, { done: post.Labelled, mayStay: true });
const answerTo = (step: string) =>
  ({ step, type: 'answer', commandId: step, input: { type: 'done' }, envelope: { time: '2030-01-01' } }) as Trace;

test.each([
  [['charge'], { unseen: ['route'], passed: [] }],
  [['charge', 'route'], { unseen: ['label'], passed: [] }],
  [['route'], { unseen: ['charge', 'label'], passed: ['charge'] }],
])('a lost saga with answers to %j has lost the answers of the steps before them', (answered, expected) => {
  expect(planLostSaga(definition, answered.map(answerTo), 0)).toMatchObject({ sent: answered, ...expected });
});
