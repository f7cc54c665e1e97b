import { randomUUID } from 'node:crypto';
import {
  addCommand,
  addCommandGroup,
  apiPath,
  fetchItems,
  formatFields,
  formatNumber,
  formatTable,
  idempotencyKeyOption,
  Option,
  UserError,
  wholeNumberParser,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { MAX_STOCK_RECEIPT } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { parseAmount, parseCurrency, currencyOption } from './amount.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';

interface Product {
  productId: string;
  name: string;
  price: Money;
  available: number;
  reserved: number;
  sold: number;
  writtenOff?: number;
  received: number;
}

/** `tradewind products`: registers, shows and changes products and their stock. */
export function products(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'products', {
    summary: 'register, read and change products; receive stock and write it off',
    examples: [
      'products register --name Lantern --price 12.50 --stock 100',
      'products list',
      'products receive p-0001 50',
    ],
  });
  for (const add of [register, get, listAll, change, receive, writeOff]) add(parent, context);
}

function register(parent: Command, context: CommandContext): void {
  addCommand(parent, 'register', {
    summary: 'register a product at its price',
    examples: [
      'products register --name Lantern --price 12.50',
      'products register --id p-17 --name Chart --price 900 --currency JPY --stock 100',
    ],
    changes: true,
    exits: { 0: 'registered' },
  })
    .requiredOption('--name <name>', 'name of the product')
    .requiredOption('--price <amount>', 'price of one unit, such as 12.50')
    .addOption(currencyOption())
    .option('--id <id>', 'id of the product; default: a generated id')
    .addOption(
      new Option('--stock <units>', 'initial number of units in stock').argParser(
        wholeNumberParser(1, MAX_STOCK_RECEIPT),
      ),
    )
    .addOption(idempotencyKeyOption('each call registers a product'))
    .action(
      (
        options: {
          name: string;
          price: string;
          currency: string;
          id?: string;
          stock?: number;
          key?: string;
          json?: true;
        },
        command: Command,
      ) => {
        const { name, id, stock, key = randomUUID(), json } = options;
        const body = {
          name,
          price: parseAmount(options.price, options.currency),
          ...(id !== undefined && { productId: id }),
        };
        return withApi(
          command,
          context,
          async (api) => {
            const made = await api.request<Product>({ method: 'POST', path: '/products', key, body });
            const path = apiPath`/products/${made.productId}/stock`;
            print(
              context,
              json,
              stock === undefined
                ? made
                : await api.request<Product>({ method: 'POST', path, key: `${key}-stock`, body: { quantity: stock } }),
            );
          },
          { key },
        );
      },
    );
}

function get(parent: Command, context: CommandContext): void {
  addCommand(parent, 'get <product>', {
    summary: 'show a product and its stock',
    examples: ['products get p-0001', 'products get p-0001 --json'],
    exits: { 0: 'shown' },
  }).action((id: string, { json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) =>
      print(context, json, await api.request<Product>({ method: 'GET', path: apiPath`/products/${platformId(id)}` })),
    ),
  );
}

function listAll(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list products by id',
    examples: ['products list', 'products list --limit 1000 --json'],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .addOption(
      new Option('--limit <n>', 'maximum number of products').argParser(wholeNumberParser(1, 10_000)).default(50),
    )
    .action(({ limit, json }: { limit: number; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        const found = await fetchItems<Product>(api, '/products', {}, limit);
        writeResult(context, json, found, () =>
          formatTable(
            ['PRODUCT', 'NAME', 'PRICE', 'AVAILABLE', 'RESERVED', 'SOLD'],
            found.map((each) => [
              readableId(each.productId),
              each.name,
              formatGroupedMoney(each.price),
              ...[each.available, each.reserved, each.sold].map(formatNumber),
            ]),
          ),
        );
      }),
    );
}

function receive(parent: Command, context: CommandContext): void {
  addCommand(parent, 'receive <product>', {
    summary: 'add delivered units to the stock of a product',
    examples: [
      'products receive p-0001 50',
      'products receive p-0001 50 --key delivery-42     # again with the same key: the same delivery',
    ],
    changes: true,
    exits: { 0: 'received' },
  })
    .argument('<units>', 'number of units', wholeNumberParser(1, MAX_STOCK_RECEIPT))
    .addOption(idempotencyKeyOption('each call is a delivery'))
    .action(
      (id: string, quantity: number, { key = randomUUID(), json }: { key?: string; json?: true }, command: Command) =>
        withApi(
          command,
          context,
          async (api) =>
            print(
              context,
              json,
              await api.request<Product>({
                method: 'POST',
                path: apiPath`/products/${platformId(id)}/stock`,
                key,
                body: { quantity },
              }),
            ),
          { key },
        ),
    );
}

interface ChangeOptions {
  name?: string;
  price?: string;
  currency?: string;
  key?: string;
  json?: true;
}

function change(parent: Command, context: CommandContext): void {
  addCommand(parent, 'change <product>', {
    summary: 'change the name or the price',
    description: 'Changes the name or the price of a product. Orders that were placed keep their prices.',
    examples: ['products change p-0001 --price 13.90', 'products change p-0001 --name "Storm lantern"'],
    changes: true,
    exits: { 0: 'changed' },
  })
    .option('--name <name>', 'new name of the product')
    .option('--price <amount>', 'price of one unit, such as 12.50')
    .addOption(
      new Option('--currency <code>', "ISO 4217 code of --price; default: the product's currency").argParser(
        parseCurrency,
      ),
    )
    .addOption(idempotencyKeyOption('each call is a change'))
    .action((id: string, { name, price, currency, key = randomUUID(), json }: ChangeOptions, command: Command) => {
      if (price === undefined && currency !== undefined) throw new UserError('--currency goes with --price');
      if (price === undefined && name === undefined) throw new UserError('say what changes: --name, --price, or both');
      const path = apiPath`/products/${platformId(id)}`;
      return withApi(
        command,
        context,
        async (api) => {
          const ownCurrency = async () => (await api.request<Product>({ method: 'GET', path })).price.currency;
          const body = {
            name,
            price: price === undefined ? undefined : parseAmount(price, currency ?? (await ownCurrency())),
          };
          print(context, json, await api.request<Product>({ method: 'PATCH', path, key, body }));
        },
        { key },
      );
    });
}

function writeOff(parent: Command, context: CommandContext): void {
  addCommand(parent, 'write-off <product>', {
    summary: 'take units out of the stock, but none that are reserved',
    description: 'Takes available units out of the stock: they are lost, broken or were never there.',
    examples: ['products write-off p-0001 3 --reason broken'],
    changes: true,
    exits: { 0: 'written off' },
  })
    .argument('<units>', 'number of units', wholeNumberParser(1, MAX_STOCK_RECEIPT))
    .option('--reason <text>', 'reason for the write-off, stored in its event')
    .addOption(idempotencyKeyOption('each call is a write-off'))
    .action(
      (id: string, quantity: number, options: { reason?: string; key?: string; json?: true }, command: Command) => {
        const { reason, key = randomUUID(), json } = options;
        const request = {
          method: 'POST',
          path: apiPath`/products/${platformId(id)}/write-offs`,
          key,
          body: { quantity, reason },
        };
        return withApi(command, context, async (api) => print(context, json, await api.request<Product>(request)), {
          key,
        });
      },
    );
}

function print(context: CommandContext, json: true | undefined, product: Product): void {
  const { productId, name, price, available, reserved, sold, writtenOff, received } = product;
  writeResult(context, json, product, () =>
    formatFields({
      product: readableId(productId),
      name,
      price: formatGroupedMoney(price),
      available: formatNumber(available),
      reserved: formatNumber(reserved),
      sold: formatNumber(sold),
      'written off': writtenOff === undefined ? undefined : formatNumber(writtenOff),
      received: formatNumber(received),
    }),
  );
}
