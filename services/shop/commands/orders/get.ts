import {
  addCommand,
  apiPath,
  colourStates,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { platformId } from '../platform-id.ts';
import { fetchNames } from './names.ts';
import { formatOrder, type Order } from './order.ts';

/** `tradewind orders get` */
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
      writeResult(context, json, order, () => colourStates(context, formatOrder(order, nameOf)));
    }),
  );
}
