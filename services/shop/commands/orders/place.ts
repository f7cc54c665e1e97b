import { randomUUID } from 'node:crypto';
import {
  addCommand,
  colourStates,
  idempotencyKeyOption,
  InvalidArgumentError,
  Option,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { quantity as units } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { follow, watchExitCodes, waitOption } from './watch.ts';

export interface Line {
  productId: string;
  quantity: number;
}
interface Options {
  customer: string;
  line: Line[];
  paymentMethod: string;
  id?: string;
  key?: string;
  watch?: true;
  wait?: number;
  json?: true;
}
interface Accepted {
  orderId: string;
  status: string;
  version: number;
  total: Money;
}

/** `tradewind orders place`: places an order at the current prices. */
export function place(parent: Command, context: CommandContext): void {
  addCommand(parent, 'place', {
    summary: 'place an order at the current prices',
    description:
      'Places an order. It is accepted at once; credit, stock and payment are secured afterwards: see `orders watch`.',
    examples: [
      'orders place --customer c-0001 --line p-0001:2 --line p-0002',
      'orders place --customer c-0001 --line p-0001:2 --payment-method card-declined --wait 30s',
      'orders place --customer c-0001 --line p-0001 --key my-first     # again with the same key: the same order',
    ],
    changes: true,
    exits: { ...watchExitCodes('with --watch: '), 0: 'placed; with --watch: confirmed' },
  })
    .requiredOption('--customer <id>', 'id of the customer who places the order')
    .addOption(
      new Option('--line <product[:quantity]>', 'a product and its quantity; repeat it for each product')
        .argParser(parseLine)
        .makeOptionMandatory(),
    )
    .option(
      '--payment-method <name>',
      'payment method; card-declined, card-slow, card-late, card-twice and card-unavailable simulate failures',
      'card-ok',
    )
    .option('--id <order>', 'id of the order; default: a generated id')
    .addOption(idempotencyKeyOption('each call places an order'))
    .option('--watch', 'follow the order until its saga has ended')
    .addOption(waitOption().implies({ watch: true }))
    .action(
      (
        { customer, line: lines, paymentMethod, id, key = randomUUID(), watch, wait, json }: Options,
        command: Command,
      ) =>
        withApi(
          command,
          context,
          async (api) => {
            const body = {
              customerId: platformId(customer),
              paymentMethod,
              lines,
              ...(id !== undefined && { orderId: id }),
            };
            const accepted = await api.request<Accepted>({ method: 'POST', path: '/orders', key, body });
            const text = () =>
              colourStates(context, `${accepted.orderId}  ${accepted.status}  ${formatGroupedMoney(accepted.total)}`);
            if (!watch) return writeResult(context, json, accepted, text);
            context.out(json ? JSON.stringify(accepted) : text());
            await follow(api, context, { orderId: accepted.orderId, json, waitMs: wait, appearsWithinMs: Infinity });
          },
          { key },
        ),
    );
}

export function parseLine(text: string, before: Line[] = []): Line[] {
  const [, productId, quantity = '1'] = /^([^:]+)(?::(\d{1,9}))?$/.exec(text) ?? [];
  if (productId === undefined || !units.safeParse(Number(quantity)).success)
    throw new InvalidArgumentError('Write it as PRODUCT or PRODUCT:QUANTITY, up to 10,000 of each.');
  return [...before, { productId: platformId(productId), quantity: Number(quantity) }];
}
