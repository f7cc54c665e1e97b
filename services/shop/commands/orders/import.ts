import {
  addCommand,
  INTERRUPTED,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { ANY_SHOP, shops } from '@tradewind/importer/columns/shops.ts';
import { AS_IN_FILE } from '@tradewind/importer/outcomes.ts';
import { formatImportReport, formatPreview, type ImportReport } from '@tradewind/importer/report.ts';
import { importFile } from './import-file.ts';
import { addReadingOptions, addReplayOptions, addRowOptions, limitIn, type ImportOptions } from './import-options.ts';
import { previewFile } from './preview-file.ts';

/** How long the import retries during an outage, which is long enough for a platform to restart. */
const PERSIST_MS = 120_000;

/** The command's help text, with one paragraph in each line, since commander wraps them. */
const DESCRIPTION = [
  'Replays an order history through the API. The file is CSV or .xlsx as shops and spreadsheets save it, one row for each line of an order. Exports of ' +
    `${Object.keys(shops)
      .filter((name) => name !== ANY_SHOP)
      .join(', ')} are recognised by their columns; any other file has these, in any order, and others too:`,
  '',
  '  placedAt,orderId,customerId,productId,quantity,unitPrice',
  '  2026-05-01T10:00:00Z,o-1,c-1,p-1,2,12.50',
  '',
  'Or say which are meant: --column orderId="Invoice". A blank cell takes the value of the first row of its order. ' +
    'Where a column that is not read would change the result, such as a discount or a status, nothing is placed until a flag says what it is.',
  '',
  'Ids stay as they are. An id that the platform cannot take, such as #1001, is stored encoded, as _..231001. The commands still show and find it as #1001. ' +
    'The platform places orders at its own time and at the prices of the file: dates decide the pace and the order only (in UTC, if they have no zone).',
  '',
  'Customers and products that the platform does not know are registered first: a product at the price of its first ' +
    'line, after its discount, and with --stock units, a customer with --credit-limit. Those it knows stay as they are.',
  '',
  'A row in error is reported by its line and skipped, with the whole order it belongs to; where its order cannot be told, with the orders in front ' +
    'of it and behind it. Nothing of such an order is placed: put the file right, and import it again. ' +
    'Cancelled orders and returns are left out and reported too, unless --cancelled and --returns say what becomes of them.',
  '',
  'Each order is placed once, however often the file is imported: after Ctrl-C, a crash or an outage, run the same command again. ' +
    'Where the platform has another order under an id of the file, that row is reported and the other order left alone.',
].join('\n');

/** `tradewind orders import`: replays an order history from a CSV or .xlsx file. */
export function importOrders(parent: Command, context: CommandContext): void {
  const command = addCommand(parent, 'import <file>', {
    summary: 'replay your own order history from a CSV or .xlsx file',
    description: DESCRIPTION,
    examples: [
      'orders import history.csv                                  # as fast as the platform takes it',
      'orders import orders_export.csv --dry-run                  # what would be placed, and what is wrong',
      'orders import orders_export.csv --speed 60x                # an hour in a minute',
      'orders import sales.csv --column orderId="Invoice" --column unitPrice="Net price"',
      'orders import payments.xlsx --only Type=Sale --row-is-order --set quantity=1',
      'orders import order_items.csv --orders orders.csv          # a table of lines, and one of orders',
      'orders import history.csv --currency JPY --stock 5000 --credit-limit 1000000',
      "orders import history.csv --json | jq '.errors[:10]'",
    ],
    exits: {
      0: 'every row is placed, now or before, or left out as chosen',
      1: 'some rows were skipped, or orders cancelled though no flag asked for it, or would be; stderr has `line N: reason`, for the first twenty of each cause',
      2: 'the file or an option does not fit, and nothing changed; or the platform went away in the middle: run it again to go on',
      [INTERRUPTED]: 'interrupted; run it again to go on',
    },
  });
  addReplayOptions(addRowOptions(addReadingOptions(command))).action(
    async (file: string, options: ImportOptions, command: Command) => {
      limitIn(options); // This refuses an invalid amount before anything is opened.
      if (options.dryRun) {
        const preview = await previewFile(file, options, context);
        writeResult(context, options.json, preview, () => formatPreview(preview));
        return context.exit(exitCode(preview, command));
      }
      await withApi(
        command,
        context,
        async (api) => {
          const imported = await importFile(file, options, api, context);
          writeResult(context, options.json, imported, () => formatImportReport(imported));
          context.exit(exitCode(imported, command));
        },
        { retryWindowMs: PERSIST_MS, resumable: true },
      );
    },
  );
}

/** For each cancellation reason, the import option with which the user may have caused it on purpose. */
const CHOSEN_BY: Record<string, string> = {
  'credit-rejected': 'creditLimit',
  'stock-rejected': 'stock',
  'payment-declined': 'paymentMethod',
};

function exitCode(
  { complete, rowsSkipped, cancelled }: Pick<ImportReport, 'complete' | 'rowsSkipped' | 'cancelled'>,
  command: Command,
): number {
  if (!complete) return INTERRUPTED;
  const isChosen = (reason: string) =>
    reason === AS_IN_FILE || command.getOptionValueSource(CHOSEN_BY[reason] ?? '') === 'cli';
  return rowsSkipped > 0 || !cancelled.every(({ reason }) => isChosen(reason)) ? 1 : 0;
}
