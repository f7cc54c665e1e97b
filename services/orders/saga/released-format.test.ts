import { expect, test } from '@jest/globals';
import { orders } from '@tradewind/contracts/orders.ts';
import { everyStep, sagaStep } from '@tradewind/contracts/saga-events.ts';
import { engine, type SagaEvent } from '@tradewind/core/sagas/domain/events.ts';
import { toReleasedReason } from '../domain/cancel-reason.ts';
import { releasedFormat } from './released-format.ts';
import { orderSaga } from './saga.ts';

const orderId = 'o1';
const total = { amount: 1000, currency: 'EUR' };
const terms = { orderId, customerId: 'c1', paymentMethod: 'card', total, lines: [{ productId: 'p1', quantity: 2 }] };
const input = { type: 'tradewind.engine.saga-input.v1', data: terms };
const plan = {
  steps: [['reserve-credit'], ['reserve-stock'], ['take-payment']],
  afterwards: [['use-credit', 'sell-stock']],
  undo: { 'reserve-credit': 'release-credit', 'reserve-stock': 'release-stock', 'take-payment': 'refund-payment' },
};
const step = 'refund-payment';

test.each<[SagaEvent, ReturnType<(typeof orders.events)[keyof typeof orders.events]>]>([
  [engine.SagaStarted({ input, plan }), orders.SagaStarted(terms)],
  [engine.SagaStepDone({ step }), orders.SagaStepDone({ orderId, step })],
  [engine.SagaStepResent({ step, attempt: 2 }), orders.SagaStepResent({ orderId, step, attempt: 2 })],
  [
    engine.SagaCompensating({ reason: 'step-timed-out', steps: [step] }),
    orders.SagaCompensating({ orderId, reason: 'step-timed-out', steps: [step] }),
  ],
  [engine.SagaCompensationFailed({ step, detail: 'closed' }), orders.SagaParked({ orderId, step, detail: 'closed' })],
  [engine.SagaResumed({ step, by: 'ann' }), orders.SagaResumed({ orderId, step, by: 'ann' })],
  [engine.SagaEnded({ outcome: 'cancelled' }), orders.SagaEnded({ orderId, outcome: 'cancelled' })],
])('with the released steps, %j is stored as its released event alone, and read back', (event, released) => {
  expect(releasedFormat.write(event, orderId)).toEqual([released]);
  expect(releasedFormat.read(released)).toEqual(event);
});

test('the saga knows every released step, in the order by which order-history tells how far it is', () => {
  const { steps, plan: declared } = orderSaga.definition;
  expect([...steps.keys()]).toEqual(expect.arrayContaining(everyStep));
  const planned = [...declared.steps, ...declared.afterwards].flat();
  expect(planned.filter((each) => sagaStep.safeParse(each).success)).toEqual(sagaStep.options);
});

test('another step is stored in the events of the engine, beside released ones that fit their schemas', () => {
  const started = engine.SagaStarted({ input, plan: { ...plan, steps: [['wrap'], ...plan.steps] } });
  const done = engine.SagaStepDone({ step: 'wrap' });
  const compensating = engine.SagaCompensating({ reason: 'fraud', steps: ['release-credit', 'unwrap'] });
  expect([started, done, compensating].map((event) => releasedFormat.write(event, orderId))).toEqual([
    [orders.SagaStarted(terms), started],
    [done],
    [orders.SagaCompensating({ orderId, reason: 'payment-declined', steps: ['release-credit'] }), compensating],
  ]);
  expect(toReleasedReason({ reason: 'fraud', detail: 'stolen' })).toEqual({
    reason: 'payment-declined',
    detail: 'fraud: stolen',
  });
});

test('released steps keep the ids and subjects of their commands, and a resumption has an id of its own', () => {
  const commandOf = (name: string, resumed = 0) => releasedFormat.command(name, terms as never, resumed);
  expect([commandOf('use-credit'), commandOf('release-stock'), commandOf(step, 2), commandOf('wrap')]).toEqual([
    { id: 'o1:use-credit', subject: 'customer-c1' },
    { id: 'o1:release-stock', subject: 'reservation-o1' },
    { id: 'o1:refund-payment:resumed-2', subject: 'payment-o1' },
    undefined,
  ]);
});
