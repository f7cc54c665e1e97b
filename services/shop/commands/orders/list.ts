import {
  addCommand,
  colourStates,
  fetchItems,
  formatTable,
  Option,
  wholeNumberParser,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { fetchNames } from './names.ts';
import { formatStatus, type Order } from './order.ts';

interface Options {
  customer?: string;
  status?: string;
  after?: string;
  before?: string;
  limit: number;
  json?: true;
}

/** `tradewind orders list`: lists orders, newest first. */
export function list(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list orders, newest first',
    examples: [
      'orders list',
      'orders list --customer c-0001 --status cancelled',
      'orders list --after 2026-11-01T00:00:00Z --limit 500 --json',
    ],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .option('--customer <id>', 'list only the orders of this customer')
    .addOption(
      new Option('--status <status>', 'list only orders in this status').choices(['placed', 'confirmed', 'cancelled']),
    )
    .option('--after <time>', 'list only orders placed after this time (RFC 3339)')
    .option('--before <time>', 'list only orders placed before this time')
    .addOption(
      new Option('--limit <n>', 'maximum number of orders').argParser(wholeNumberParser(1, 10_000)).default(20),
    )
    .action(({ customer, status, after, before, limit, json }: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const query = {
          customerId: customer && platformId(customer),
          status,
          placedAfter: after,
          placedBefore: before,
        };
        const orders = await fetchItems<Order>(api, '/orders', query, limit);
        const nameOf = await fetchNames(api, json ? {} : { customers: orders.map(({ customerId }) => customerId) });
        writeResult(context, json, orders, () =>
          colourStates(
            context,
            formatTable(
              ['ORDER', 'CUSTOMER', 'STATUS', 'SAGA', 'TOTAL', 'PLACED'],
              orders.map((each) => [
                readableId(each.orderId),
                nameOf(each.customerId),
                formatStatus(each.status, each.reason),
                each.saga ?? '',
                formatGroupedMoney(each.total),
                each.placedAt,
              ]),
            ),
          ),
        );
      }),
    );
}
