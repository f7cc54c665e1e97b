import {
  addCommand,
  apiPath,
  colourStates,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
  type OperatorApi,
} from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { fetchNames } from './names.ts';
import { formatOrder, type Order } from './order.ts';
import { refundsPath, type OrderRefunds } from './refund.ts';

/** `tradewind orders get`: shows the current state of an order. */
export function get(parent: Command, context: CommandContext): void {
  addCommand(parent, 'get <order>', {
    summary: 'show an order as it stands',
    examples: ['orders get 7f3a', 'orders get 7f3a --json | jq -r .status'],
    exits: { 0: 'shown' },
  }).action((orderId: string, { json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) => {
      const order = await api.request<Order>({ method: 'GET', path: apiPath`/orders/${platformId(orderId)}` });
      const products = order.lines.map(({ productId }) => productId);
      const known = await fetchNames(api, json ? {} : { customers: [order.customerId], products });
      const nameOf = (id: string) => (id === order.orderId && id !== orderId ? orderId : known(id));
      const refunded = order.status === 'confirmed' && !json ? await findRefunded(api, orderId) : undefined;
      const shown = { ...order, ...(refunded && { refunded }) };
      writeResult(context, json, order, () => colourStates(context, formatOrder(shown, nameOf)));
    }),
  );
}

/**
 * Fetches the amount that refunds have paid back, if any. A failure is ignored, so that the order is shown even while
 * the service orders is down.
 */
async function findRefunded(api: OperatorApi, orderId: string): Promise<Money | undefined> {
  api.stopRetrying();
  const found = await api.request<OrderRefunds>({ method: 'GET', path: refundsPath(orderId) }).catch(() => undefined);
  return found?.refunded.amount ? found.refunded : undefined;
}
