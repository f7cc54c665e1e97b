import { randomUUID } from 'node:crypto';
import {
  addCommand,
  apiPath,
  colourStates,
  idempotencyKeyOption,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';

/** `tradewind orders cancel`: cancels an order that is not confirmed yet. */
export function cancel(parent: Command, context: CommandContext): void {
  addCommand(parent, 'cancel <order>', {
    summary: 'cancel an order before it is confirmed',
    description: 'Cancels an order, and releases its credit and stock. A confirmed order can only be refunded.',
    examples: ['orders cancel 7f3a'],
    changes: true,
    exits: { 0: 'the order is cancelled, by this call or an earlier one' },
  })
    .addOption(idempotencyKeyOption('one is made'))
    .action((orderId: string, { json, key = randomUUID() }: { json?: true; key?: string }, command: Command) =>
      withApi(
        command,
        context,
        async (api) => {
          const order = await api.request<{ orderId: string; status: string }>({
            method: 'POST',
            path: apiPath`/orders/${platformId(orderId)}/cancel`,
            key,
          });
          writeResult(context, json, order, () => colourStates(context, `${order.orderId}  ${order.status}`));
        },
        { key },
      ),
    );
}
