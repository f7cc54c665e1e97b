import { InvalidArgumentError, Option, type Command } from 'commander';
import { rolesOption, tenantOption } from '../../command-help.ts';
import { parseDuration } from '../../duration.ts';
import { datesOption, decimalOption, encodingOption, sheetOption } from '../../spreadsheets/options.ts';
import type { DecimalMark } from '../../spreadsheets/values/numbers.ts';
import type { DateOrder } from '../../spreadsheets/values/times.ts';
import { openZone, type Zone } from '../../spreadsheets/values/zones.ts';
import { wholeNumberParser } from '../../whole-number.ts';

type Pair = [field: string, text: string];

/** The options that say how a file becomes requests. */
export interface ReadingOptions {
  column?: Pair[];
  set?: Pair[];
  ignore?: string[];
  decimal?: DecimalMark;
  dates?: DateOrder;
  zone?: Zone;
  encoding?: string;
  sheet?: string;
}

export interface ImportOptions extends ReadingOptions {
  dryRun?: true;
  method: string;
  customer?: string;
  roles?: string[];
  tenant?: string;
  concurrency: number;
  retryFor: number;
  batch?: string;
  journal?: string;
  acceptChanges?: true;
  resendUnknown?: true;
  json?: true;
}

export function addImportOptions(command: Command): Command {
  return command
    .option('--dry-run', "check the rows against the route's schema, show how they are read, and send none")
    .optionsGroup('Reading the file:')
    .option('--column <field=name>', 'the column that has a field, if their names differ; repeat it for more', addPair)
    .option('--set <field=value>', 'the value of a field that a row lacks; repeat it for more', addPair)
    .option('--ignore <name>', 'a column that is not sent; repeat it for more', (name, names: string[] = []) => [
      ...names,
      name,
    ])
    .addOption(decimalOption('all numbers of the file'))
    .addOption(datesOption('all dates of the file'))
    .option('--zone <name>', 'the time zone of times without an offset, such as UTC or Europe/Berlin', parseZone)
    .addOption(encodingOption())
    .addOption(sheetOption())
    .optionsGroup('Sending:')
    .addOption(
      new Option('--method <name>', 'the method of the route')
        .choices(['POST', 'PUT', 'PATCH', 'DELETE'])
        .default('POST'),
    )
    .option('--customer <id>', 'send as this customer instead of as an operator')
    .addOption(rolesOption())
    .addOption(tenantOption('send for this tenant'))
    .option(
      '--concurrency <rows>',
      'how many rows are in flight; 1 keeps the order of the file',
      wholeNumberParser(1, 64),
      32,
    )
    .addOption(
      new Option('--retry-for <duration>', 'how long a row is repeated during an outage')
        .argParser(parseDuration)
        .default(120_000, '2m'),
    )
    .optionsGroup('Running it again:')
    .option('--batch <name>', "a row takes effect once in each batch (default: the file's name without its extension)")
    .option(
      '--journal <folder>',
      'where the record of sent rows is kept (default: the data folder, or ~/.local/state/tradewind)',
    )
    .option('--accept-changes', 'send new rows although rows that were sent before are no longer in the file')
    .option('--resend-unknown', 'send rows that got no answer although their idempotency keys have expired');
}

function addPair(text: string, pairs: Pair[] = []): Pair[] {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Write the field first, and then = and the text.');
  return [...pairs, [text.slice(0, at), text.slice(at + 1)]];
}

function parseZone(name: string): Zone {
  try {
    return openZone(name);
  } catch {
    throw new InvalidArgumentError('Write it as UTC, Europe/Berlin or +01:00.');
  }
}
