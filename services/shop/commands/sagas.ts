import {
  apiPath,
  colourStates,
  formatNumber,
  formatTable,
  Refused,
  UserError,
  writeResult,
  type OwnSagas,
} from '@tradewind/cli/index.ts';
import type { Order } from './orders/order.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';

interface FailedCompensations {
  sagas: { orderId: string; step: string; detail: string; since: string }[];
  complete: boolean;
}

const route = '/sagas';

/** `tradewind sagas` in the shop's terms: the states of order-history, and the story of an order in all services. */
export const orderSagas: OwnSagas = {
  route,

  async list(api, context, { json }) {
    const [{ sagas: counts }, { sagas: parked, complete }] = await Promise.all([
      api.request<{ sagas: Record<string, number> }>({ method: 'GET', path: '/history/counts' }),
      api.request<FailedCompensations>({ method: 'GET', path: route }),
    ]);
    writeResult(context, json, { counts, parked, complete }, () => {
      const counted = formatTable(
        ['STATE', 'SAGAS'],
        Object.entries(counts).map(([state, n]) => [state, formatNumber(n)]),
      );
      const listed =
        parked.length === 0
          ? 'None is parked.'
          : formatTable(
              ['PARKED', 'STEP', 'SINCE', 'DETAIL'],
              parked.map(({ orderId, step, since, detail }) => [orderId, step, since, detail]),
            );
      return colourStates(
        context,
        `${counted}\n\n${listed}${complete ? '' : '\nThere may be more parked ones than these.'}`,
      );
    });
  },

  async show(api, context, { id: orderId, json }) {
    const path = apiPath`/orders/${platformId(orderId)}`;
    const [order, { sagas: listed }] = await Promise.all([
      api.request<Order>({ method: 'GET', path }).catch((error: unknown) => {
        const isRefund = error instanceof Refused && error.code === 'order-unknown' && /~\d+$/.test(orderId);
        throw isRefund
          ? new UserError(`There is no order ${orderId}; --saga refund shows the saga of a refund (order-unknown)`)
          : error;
      }),
      api.request<FailedCompensations>({ method: 'GET', path: route }),
    ]);
    const parked = listed.find((each) => each.orderId === orderId);
    if (json) {
      const { items } = await api.request<{ items: object[] }>({ method: 'GET', path: `${path}/events` });
      const shown = { orderId, saga: order.saga, order, ...(parked && { parked }), events: items };
      return writeResult(context, json, shown, () => '');
    }
    const story = await api.request<string>({ method: 'GET', path: `${path}/events`, accept: 'text/plain' });
    const waits = parked ? `\n\nParked at ${parked.step} since ${parked.since}: ${parked.detail}` : '';
    context.out(colourStates(context, `${story.trimEnd()}${waits}`));
  },

  async resume(api, context, { id: orderId, json }) {
    const resumed = await api.request({ method: 'POST', path: apiPath`/sagas/${platformId(orderId)}/resume` });
    writeResult(context, json, resumed, () => `The saga of ${orderId} goes on.`);
  },
};
