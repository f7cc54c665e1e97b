import { InvalidArgumentError, Option, parseDuration, wholeNumberParser, type Command } from '@tradewind/cli/index.ts';
import { datesOption, decimalOption, encodingOption, sheetOption } from '@tradewind/cli/spreadsheets/options.ts';
import type { DecimalMark } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import type { DateOrder } from '@tradewind/cli/spreadsheets/values/times.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { parseMoney } from '@tradewind/messages/parse-money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import { DEFAULT_CURRENCY } from '@tradewind/contracts/shown-money.ts';
import { parseAmount, parseCurrency } from '../amount.ts';
import type { ManyProducts } from '@tradewind/importer/assemble-orders.ts';
import { COLUMNS, type Column, type Fields } from '@tradewind/importer/columns/fields.ts';
import { shops } from '@tradewind/importer/columns/shops.ts';
import type { HistoryFileOptions } from '@tradewind/importer/history-file.ts';
import type { ValuesByName } from '@tradewind/importer/rows/choose-rows.ts';
import type { Choices } from '@tradewind/importer/rows/judge-row.ts';
import { normalizeStatus, type StatusMeaning } from '@tradewind/importer/values/statuses.ts';

/** The parsed options of `tradewind orders import`. */
export interface ImportOptions extends Omit<HistoryFileOptions, 'optional'>, Choices {
  dates?: DateOrder;
  decimal?: DecimalMark;
  fractions?: 'piece';
  manyProducts: ManyProducts;
  dryRun?: true;
  speed: number;
  window: number;
  currency?: string;
  creditLimit?: string;
  revolving?: true;
  stock: number;
  paymentMethod: string;
  wait: number;
  json?: true;
}

/** Adds the options that say how the file is read. */
export function addReadingOptions(command: Command): Command {
  return command
    .option('--dry-run', 'only read the file, and report what would be placed and what is wrong, by cause')
    .addOption(
      new Option('--from <shop>', 'the shop software that exported the file (default: by its columns)').choices(
        Object.keys(shops),
      ),
    )
    .addOption(
      new Option(
        '--column <column=name>',
        `the name that the file uses for a column; repeat it for each of ${COLUMNS.join(', ')}; without a name, the column is not read`,
      ).argParser(columnParser(COLUMNS, 'NAME')),
    )
    .addOption(
      new Option(
        '--set <column=value>',
        'a value for a column that the file lacks or leaves blank, such as quantity=1',
      ).argParser(
        columnParser(
          COLUMNS.filter((column) => column !== 'orderId'),
          'VALUE',
        ),
      ),
    )
    .addOption(
      new Option('--row-is-order', 'each row is an order, with an id that follows from its content').conflicts(
        'orders',
      ),
    )
    .addOption(sheetOption())
    .option(
      '--orders <file>',
      'a second file with the date, customer, currency and status of each order, if the first has only order lines',
    )
    .option('--orders-sheet <name>', 'which sheet of the --orders file is read')
    .addOption(encodingOption())
    .addOption(datesOption('all dates of the file'))
    .addOption(decimalOption('all amounts of the file'))
    .addOption(
      new Option(
        '--currency <code>',
        `ISO 4217 code of amounts where the file names none (default: ${DEFAULT_CURRENCY})`,
      ).argParser(parseCurrency),
    );
}

/** Adds the options that say which rows are placed or skipped. */
export function addRowOptions(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--only <name=value>',
        "read only the rows with this value in the file's column; repeat it for more",
      ).argParser(valuesByName),
    )
    .addOption(
      new Option('--except <name=value>', 'leave out the rows with this value; repeat it for more').argParser(
        valuesByName,
      ),
    )
    .addOption(
      new Option(
        '--status <word=meaning>',
        'what a status means: sold or cancelled; repeat it for each word',
      ).argParser(statusWord),
    )
    .addOption(
      new Option(
        '--fractions <choice>',
        'quantities such as 7.5: piece places the line as one piece at its total (default: in error)',
      ).choices(['piece']),
    )
    .addOption(undoneOption('--cancelled <choice>', 'orders that were cancelled or refunded'))
    .addOption(undoneOption('--returns <choice>', 'rows with a negative quantity'))
    .addOption(
      new Option(
        '--guests <choice>',
        'orders without a customer (default: replay, each as a customer of its own)',
      ).choices(['replay', 'skip']),
    )
    .addOption(
      new Option(
        '--many-products <choice>',
        `orders with more than ${MAX_LINES} products; in parts, the first keeps the id`,
      )
        .choices(['split', 'skip'])
        .default('split'),
    );
}

/** Adds the options that say how the orders are placed. */
export function addReplayOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--speed <speed>', 'replay speed relative to the original dates, such as 1x or 60x, or max')
        .argParser(speed)
        .default(Infinity, 'max'),
    )
    .addOption(
      new Option('--window <n>', 'maximum number of orders in flight at a time')
        .argParser(wholeNumberParser(1, 1_000))
        .default(100),
    )
    .option(
      '--credit-limit <amount>',
      'credit limit of the customers that the import registers (default: the largest that the platform takes)',
    )
    .option('--revolving', 'a paid order frees the credit of customers that are registered')
    .addOption(
      new Option('--stock <units>', 'initial stock of the products that the import registers')
        .argParser(wholeNumberParser(0, 1_000_000_000))
        .default(1_000_000),
    )
    .option('--payment-method <name>', 'payment method of all imported orders', 'card-ok')
    .addOption(
      new Option('--wait <duration>', 'after the last order is placed, how long to wait for the next one to settle')
        .argParser(parseDuration)
        .default(30_000, '30s'),
    );
}

/**
 * Returns the credit limit for new customers in any currency, if the user chose one.
 * @throws UserError if it is not an amount
 */
export function limitIn({
  creditLimit,
  currency = DEFAULT_CURRENCY,
}: ImportOptions): ((currency: string) => Money) | undefined {
  if (creditLimit === undefined) return undefined;
  parseAmount(creditLimit, currency);
  const whole = creditLimit.replace(/\.\d*$/, ''); // The whole part is used for currencies that have fewer decimals.
  return (each) => parseMoney(creditLimit, each) ?? parseAmount(whole, each);
}

function undoneOption(flags: string, what: string): Option {
  return new Option(
    flags,
    `${what}: skip leaves them out, replay places them and has them cancelled (default: skip, with a warning and exit code 1)`,
  ).choices(['skip', 'replay']);
}

function columnParser(columns: readonly Column[], what: string) {
  return (text: string, before: Partial<Fields> = {}): Partial<Fields> => {
    const [column, ...rest] = text.split('=');
    const known = columns.find((each) => each === column);
    if (known === undefined || rest.length === 0)
      throw new InvalidArgumentError(`Write it as COLUMN=${what}, where COLUMN is one of ${columns.join(', ')}.`);
    return { ...before, [known]: rest.join('=') };
  };
}

function valuesByName(text: string, before: ValuesByName = new Map()): ValuesByName {
  const [name = '', ...value] = text.split('=');
  if (name === '' || value.length === 0) throw new InvalidArgumentError('Write it as NAME=VALUE, such as Type=Order.');
  return new Map(before).set(name, [...(before.get(name) ?? []), value.join('=')]);
}

function statusWord(text: string, before: Choices['status'] = new Map()): Choices['status'] {
  const [, word, meaning] = /^(.+)=(sold|cancelled)$/.exec(text) ?? [];
  if (word === undefined) throw new InvalidArgumentError('Write it as WORD=sold or WORD=cancelled.');
  return new Map(before).set(normalizeStatus(word), meaning as StatusMeaning);
}

function speed(text: string): number {
  if (text === 'max') return Infinity;
  const [, times] = /^(\d{1,6}(?:\.\d{1,3})?)x$/.exec(text) ?? [];
  if (times === undefined || Number(times) === 0) throw new InvalidArgumentError('Write it as 60x, 1x, 0.5x or max.');
  return Number(times);
}
