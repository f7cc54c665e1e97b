import { addCommandGroup, type Command, type CommandContext } from '@tradewind/cli/index.ts';
import { cancel } from './cancel.ts';
import { events } from './events.ts';
import { get } from './get.ts';
import { importOrders } from './import.ts';
import { list } from './list.ts';
import { place } from './place.ts';
import { refund, refunds } from './refund.ts';
import { watch } from './watch.ts';

/** `tradewind orders`: the group of commands for orders. */
export function orders(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'orders', {
    summary: 'place, read, follow, cancel, refund and import orders',
    examples: [
      'orders place --customer c-0001 --line p-0001:2 --watch',
      'orders list --status cancelled',
      'orders import history.csv --speed max',
    ],
  });
  for (const register of [place, get, events, watch, cancel, refund, refunds, list, importOrders])
    register(parent, context);
}
