import { InvalidArgumentError, Option, wholeNumberParser, type Command } from '@tradewind/cli/index.ts';
import { RELEASED_MAX_AMOUNT } from '@tradewind/contracts/amounts.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { parseMoney } from '@tradewind/messages/parse-money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import { DEFAULT_CURRENCY, parseAmount, parseCurrency } from '../amount.ts';
import type { ManyProducts } from '../import/assemble-orders.ts';
import type { OwnColumns } from '../import/columns/columns.ts';
import { COLUMNS } from '../import/columns/fields.ts';
import { shops, type DateOrder, type ShopName } from '../import/columns/shops.ts';
import type { UndoneChoice } from '../import/rows/judge-row.ts';
import type { DecimalMark } from '../import/values/numbers.ts';

/** Of `tradewind orders import`. */
export interface ImportOptions {
  from?: ShopName;
  column?: OwnColumns;
  orders?: string;
  encoding?: string;
  dates?: DateOrder;
  decimal?: DecimalMark;
  cancelled?: UndoneChoice;
  returns?: UndoneChoice;
  guests?: 'replay' | 'skip';
  manyProducts: ManyProducts;
  dryRun?: true;
  speed: number;
  window: number;
  currency?: string;
  creditLimit?: string;
  stock: number;
  paymentMethod: string;
  json?: true;
}

/** How the file is read, and what becomes of its rows. */
export function addReadingOptions(command: Command): Command {
  return command
    .option('--dry-run', 'read it only: what would be placed, and what is wrong, by cause')
    .addOption(new Option('--from <shop>', 'whose export it is (default: by its columns)').choices(Object.keys(shops)))
    .addOption(
      new Option(
        '--column <column=name>',
        `what the file calls a column; repeat it for each of ${COLUMNS.join(', ')}`,
      ).argParser(ownColumn),
    )
    .option(
      '--orders <file>',
      'where date, customer, currency and status stand, if the other has the lines of orders only',
    )
    .addOption(
      new Option(
        '--encoding <name>',
        'what its letters are written in, such as shift_jis (default: UTF-8, UTF-16 or Windows-1252, as they look)',
      ).argParser(encoding),
    )
    .addOption(
      new Option(
        '--dates <order>',
        'what 01/02/2026 is: day or month first (default: by all dates of the file)',
      ).choices(['dmy', 'mdy']),
    )
    .addOption(
      new Option('--decimal <mark>', 'what stands before decimals (default: by all amounts of the file)').choices([
        'point',
        'comma',
      ]),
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
    )
    .addOption(
      new Option(
        '--currency <code>',
        `ISO 4217 code of amounts where the file names none (default: ${DEFAULT_CURRENCY})`,
      ).argParser(parseCurrency),
    );
}

/** How its orders are placed. */
export function addReplayOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--speed <speed>', 'how much faster than it was, such as 1x or 60x, or max')
        .argParser(speed)
        .default(Infinity, 'max'),
    )
    .addOption(
      new Option('--window <n>', 'orders on their way through the platform at a time, at most')
        .argParser(wholeNumberParser(1, 1_000))
        .default(100),
    )
    .option('--credit-limit <amount>', 'of customers that are registered (default: the largest there is)')
    .addOption(
      new Option('--stock <units>', 'of products that are registered')
        .argParser(wholeNumberParser(0, 1_000_000_000))
        .default(1_000_000),
    )
    .option('--payment-method <name>', 'how all of them are paid', 'card-ok');
}

/** The credit of customers that are registered, in any currency. @throws UserError where it is no amount */
export function limitIn({ creditLimit, currency = DEFAULT_CURRENCY }: ImportOptions): (currency: string) => Money {
  if (creditLimit === undefined) return (each) => ({ amount: RELEASED_MAX_AMOUNT, currency: each });
  parseAmount(creditLimit, currency);
  const whole = creditLimit.replace(/\.\d*$/, ''); // for currencies with fewer decimals
  return (each) => parseMoney(creditLimit, each) ?? parseAmount(whole, each);
}

function undoneOption(flags: string, what: string): Option {
  return new Option(
    flags,
    `${what}: skip leaves them out, replay places them and has them cancelled (default: skip, told, and exit 1)`,
  ).choices(['skip', 'replay']);
}

function ownColumn(text: string, before: OwnColumns = {}): OwnColumns {
  const [column, ...name] = text.split('=');
  const known = COLUMNS.find((each) => each === column);
  if (known === undefined || name.length === 0)
    throw new InvalidArgumentError(`Write it as COLUMN=NAME, where COLUMN is one of ${COLUMNS.join(', ')}.`);
  return { ...before, [known]: name.join('=') };
}

function encoding(text: string): string {
  try {
    return new TextDecoder(text).encoding;
  } catch {
    throw new InvalidArgumentError('Write it as shift_jis, gbk, windows-1250 or the like.');
  }
}

function speed(text: string): number {
  if (text === 'max') return Infinity;
  const [, times] = /^(\d{1,6}(?:\.\d{1,3})?)x$/.exec(text) ?? [];
  if (times === undefined || Number(times) === 0) throw new InvalidArgumentError('Write it as 60x, 1x, 0.5x or max.');
  return Number(times);
}
