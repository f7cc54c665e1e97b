import { route, z } from 'tradewind';
import { orderStatus, sagaState } from '../domain/order.ts';
import { orderView } from '../views/orders.ts';

const count = z.int().min(0);
const counts = z
  .object({ orders: z.record(orderStatus, count), sagas: z.record(sagaState, count) })
  .meta({ id: 'OrderCounts' });

export const countOrders = route('GET', '/history/counts', {
  operationId: 'countOrders',
  summary: 'Orders by status, sagas by state.',
  tag: 'History',
  uses: [orderView],
  answers: { 200: { body: counts, description: 'How many of each.' } },
  async read(_, { use }) {
    // The groups are pairs of a status and a state, so they fit on one page.
    const { items } = await use(orderView).totals('counts', { limit: 100 });
    const sumBy = <Value extends string>(field: 'status' | 'saga', values: Value[]) => {
      const sumOf = (value: Value) => items.reduce((sum, group) => sum + (group[field] === value ? group.count : 0), 0);
      return Object.fromEntries(values.map((value) => [value, sumOf(value)])) as Record<Value, number>;
    };
    return {
      status: 200,
      body: { orders: sumBy('status', orderStatus.options), sagas: sumBy('saga', sagaState.options) },
    };
  },
});
