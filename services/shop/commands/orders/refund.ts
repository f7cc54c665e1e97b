import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  addCommand,
  apiPath,
  colourStates,
  formatFields,
  formatTable,
  idempotencyKeyOption,
  Option,
  parseDuration,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
  type OperatorApi,
} from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { parseLine, type Line } from './place.ts';

const POLL_INTERVAL_MS = 150;
const EXIT_CODES = { refunded: 0, rejected: 1, pending: 3 };

interface Refund {
  refundId: string;
  orderId: string;
  status: keyof typeof EXIT_CODES;
  lines: Line[];
  amount: Money;
  reason?: string;
  detail?: string;
}

export interface OrderRefunds {
  items: Refund[];
  refunded: Money;
  refundable: Line[];
}

interface Options {
  line?: Line[];
  restock: boolean;
  reason?: string;
  wait: number;
  key?: string;
  json?: true;
}

export const refundsPath = (orderId: string) => apiPath`/orders/${platformId(orderId)}/refunds`;

/** `tradewind orders refund`: refunds a confirmed order, wholly or in part. */
export function refund(parent: Command, context: CommandContext): void {
  addCommand(parent, 'refund <order>', {
    summary: 'refund a confirmed order, wholly or some units',
    description:
      'Pays back units of a confirmed order at the prices that it has paid, and waits for the provider. ' +
      'The credit is free again, and the units can be sold again.',
    examples: ['orders refund 7f3a', 'orders refund 7f3a --line p-0001:1 --no-restock --reason broken'],
    changes: true,
    exits: {
      0: 'refunded',
      1: 'the payment provider refused the refund',
      3: 'the refund is still pending, and goes on',
    },
  })
    .addOption(
      new Option(
        '--line <product[:quantity]>',
        'a product to refund, one unit unless a quantity is given; repeat it for each product. Default: everything that is not refunded yet',
      ).argParser(parseLine),
    )
    .option('--no-restock', 'the units do not come back into the stock')
    .option('--reason <text>', "reason for the refund, shown in the order's history")
    .addOption(
      new Option('--wait <duration>', 'maximum time to wait for the payment provider')
        .argParser(parseDuration)
        .default(30_000, '30s'),
    )
    .addOption(idempotencyKeyOption('each call is a refund'))
    .action(
      (orderId: string, { line: lines, restock, reason, wait, key = randomUUID(), json }: Options, command: Command) =>
        withApi(
          command,
          context,
          async (api) => {
            const body = { lines, restock, reason };
            const accepted = await api.request<Refund>({ method: 'POST', path: refundsPath(orderId), key, body });
            const last = await awaitOutcome(
              api,
              accepted,
              AbortSignal.any([context.interrupted(), AbortSignal.timeout(wait)]),
            );
            writeResult(context, json, last, () => colourStates(context, formatRefunds([last])));
            context.exit(EXIT_CODES[last.status]);
          },
          { key },
        ),
    );
}

/** Polls a refund until it has its outcome or `over` aborts, and returns its last state. */
async function awaitOutcome(api: OperatorApi, accepted: Refund, over: AbortSignal): Promise<Refund> {
  for (;;) {
    const { items } = await api.request<OrderRefunds>({ method: 'GET', path: refundsPath(accepted.orderId) });
    const now = items.find(({ refundId }) => refundId === accepted.refundId) ?? accepted;
    if (now.status !== 'pending' || over.aborted) return now;
    await sleep(POLL_INTERVAL_MS);
  }
}

/** `tradewind orders refunds`: lists the refunds of an order. */
export function refunds(parent: Command, context: CommandContext): void {
  addCommand(parent, 'refunds <order>', {
    summary: 'list the refunds of an order, and what is left to refund',
    examples: ['orders refunds 7f3a'],
    exits: { 0: 'the list was printed, even if it is empty' },
  }).action((orderId: string, { json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) => {
      const all = await api.request<OrderRefunds>({ method: 'GET', path: refundsPath(orderId) });
      const sums = {
        refunded: formatGroupedMoney(all.refunded),
        'left to refund': formatLines(all.refundable) || 'nothing',
      };
      const table = all.items.length > 0 ? `${formatRefunds(all.items)}\n\n` : '';
      writeResult(context, json, all, () => colourStates(context, `${table}${formatFields(sums)}`));
    }),
  );
}

function formatRefunds(items: Refund[]): string {
  return formatTable(
    ['REFUND', 'STATUS', 'AMOUNT', 'LINES', 'WHY'],
    items.map((each) => [
      each.refundId,
      each.status,
      formatGroupedMoney(each.amount),
      formatLines(each.lines),
      each.detail ?? each.reason ?? '',
    ]),
  );
}

function formatLines(lines: Line[]): string {
  return lines.map(({ productId, quantity }) => `${quantity} × ${readableId(productId)}`).join(', ');
}
