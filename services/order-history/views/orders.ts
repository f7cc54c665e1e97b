import { orders } from '@tradewind/contracts/orders.ts';
import { view, type ViewedEvent } from 'tradewind';
import { orderRow, updated, type OrderRow } from '../domain/order.ts';
import { sagaSteps, stepDone, type SagaState } from '../domain/saga-state.ts';
import { toPlainText } from '../domain/summary.ts';
import { releasedOrders } from './released-tables.ts';

/** A row for each order, with the state of its saga. */
export const orderView = view('orders', {
  from: [orders],
  row: orderRow,
  key: 'orderId',
  by: ['customerId', 'status'],
  sort: ['placedAt'],
  totals: { counts: { by: ['status', 'saga'] } },
  durations: {
    order_settlement_seconds: {
      from: 'placedAt',
      to: 'settledAt',
      by: 'status',
      help: 'Time from the placing of an order until it is confirmed or cancelled, according to its events.',
      buckets: [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300],
    },
  },
  replaces: releasedOrders,
  on: {
    OrderPlaced: (row, { orderId, customerId, lines, total }, { time, version }) =>
      updated(row, time, { orderId, customerId, lines, total, status: 'placed', placedAt: time, version }),
    OrderConfirmed: (row, { orderId }, { time, version }) =>
      updated(row, time, { orderId, status: 'confirmed', settledAt: time, version }),
    OrderCancelled: (row, { orderId, reason, detail }, { time, version }) => {
      const why = { reason, ...(detail && { detail: toPlainText(detail) }) };
      return updated(row, time, { orderId, status: 'cancelled', ...why, settledAt: time, version });
    },
    SagaStarted: (row, data, event) => withSaga(row, data, event, 'reserving-credit'),
    SagaStepDone: (row, data, event) => withSaga(row, data, event, stepDone(row?.saga, data.step)),
    SagaStepResent: (row, data, event) => withSaga(row, data, event, row?.saga ?? sagaSteps[data.step].state),
    SagaCompensating: (row, data, event) => withSaga(row, data, event, 'compensating'),
    SagaParked: (row, data, event) => withSaga(row, data, event, 'compensation-failed'),
    SagaResumed: (row, data, event) => withSaga(row, data, event, sagaSteps[data.step].state),
    SagaEnded: (row, data, event) => withSaga(row, data, event, 'ended'),
  },
});

function withSaga(row: OrderRow | undefined, { orderId }: { orderId: string }, event: ViewedEvent, saga: SagaState) {
  return updated(row, event.time, { orderId, saga, sagaVersion: event.version });
}
