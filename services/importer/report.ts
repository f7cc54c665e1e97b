import { formatCount, formatFields, formatNumber, formatTable, progressBlocks } from '@tradewind/cli/index.ts';
import { listNames, quote } from '@tradewind/cli/spreadsheets/quote.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { MAX_AMOUNT } from '@tradewind/messages/money.ts';
import type { RowError } from './assemble-orders.ts';
import type { Column } from './columns/fields.ts';
import { ANY_SHOP, type ShopName } from './columns/shops.ts';
import { AS_IN_FILE, type Cancellation } from './outcomes.ts';
import type { Preview } from './preview.ts';
import type { Note } from './read-history.ts';
import type { ReplayProgress } from './replay.ts';

const SPAN_MS = 10_000;

interface Sample {
  at: number;
  bytes: number;
  orders: number;
}

/** Formats the progress line of the first pass over a file, before any order is placed. */
export function readingLine(bytes: number, size: number): string {
  return `${progressBlocks(bytes, size)} ${formatShare(bytes, size)}  read`;
}

function formatShare(bytes: number, size: number): string {
  return `${String(Math.floor((bytes / Math.max(size, 1)) * 100)).padStart(3)}%`;
}

/**
 * Creates the formatter of an import's progress line. Rate and time left come from the last ten seconds, and are left
 * out at the end of the file.
 */
export function progressLine(size: number, now: () => number): (done: ReplayProgress) => string {
  const samples: Sample[] = [];
  return (done) => {
    const { rows, placed, thereAlready, rowsSkipped } = done;
    const bytes = Math.min(done.bytes, size);
    samples.push({ at: now(), bytes, orders: placed + thereAlready });
    while (samples.length > 2 && now() - (samples[0]?.at ?? 0) > SPAN_MS) samples.shift();
    const counts = [
      ['placed', placed],
      ['there already', thereAlready],
      ['skipped', rowsSkipped],
    ] as const;
    return [
      // A pipe has no size, and so gets no progress bar.
      ...(size > 0 ? [`${progressBlocks(bytes, size)} ${formatShare(bytes, size)}`] : []),
      formatCount(rows, 'row'),
      ...counts.filter(([, n]) => n > 0).map(([name, n]) => `${formatNumber(n)} ${name}`),
      ...formatRate(samples, size),
    ].join('  ');
  };
}

function formatRate(samples: Sample[], size: number): string[] {
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last || last.at === first.at || last.bytes === size) return [];
  const seconds = (last.at - first.at) / 1_000;
  if (last.orders === first.orders && seconds > 3) return ['waiting'];
  const rate = `${formatNumber(Math.round((last.orders - first.orders) / seconds))} orders/s`;
  return last.bytes > first.bytes
    ? [rate, `${formatDuration(((size - last.bytes) / (last.bytes - first.bytes)) * seconds)} left`]
    : [rate];
}

export interface ImportReport extends ReplayProgress {
  file: string;
  seconds: number;
  /** The number of requests that had to be sent more than once. */
  resent: number;
  /** The first thousand rows in error. */
  errors: RowError[];
  notes: Note[];
  /** Whether the file was read to its end. */
  complete: boolean;
}

/** Formats the final report of an import as text. */
export function formatImportReport(report: ImportReport): string {
  const { file, rows, placed, thereAlready, registered, seconds, complete } = report;
  const rate = Math.round((placed + thereAlready) / Math.max(seconds, 0.001));
  const known = [some(registered.customers, 'customer'), some(registered.products, 'product')].filter(
    (each) => each !== undefined,
  );
  return `${file}: ${formatCount(rows, 'row')}${complete ? '' : ' so far; run it again to go on'}\n${formatFields({
    '  placed': formatCount(placed, 'order'),
    '  there already': some(thereAlready, 'order'),
    '  confirmed': formatCount(report.confirmed, 'order'),
    ...describeCancellations(report.cancelled, 'cancelled'),
    '  still open': some(report.open, 'order', '; the same command tells later what became of them'),
    '  of guests': some(report.guests, 'order'),
    '  in parts': some(report.parts, 'order'),
    '  skipped': some(report.rowsSkipped, 'row'),
    '  left out': some(report.rowsLeftOut, 'row', ', as chosen'),
    '  registered': known.join(', ') || undefined,
    '  priced otherwise': some(
      report.pricedOtherwise,
      'order',
      ': placed before at other prices, or a line total that its pieces do not divide',
    ),
    '  currency': describeAssumed(report.assumedCurrencies),
    '  see the notes on': listNames(report.notes.map(({ column }) => column)) || undefined,
    '  sent again': some(report.resent, 'request'),
    '  took': `${formatDuration(seconds)}, ${formatNumber(rate)} orders/s`,
  })}`;
}

function some(n: number, what: string, more = ''): string | undefined {
  return n > 0 ? `${formatCount(n, what)}${more}` : undefined;
}

/** Returns a line for each reason of cancellation, with the flags that avoid it. */
function describeCancellations(groups: Cancellation[], title: string): Record<string, string> {
  return Object.fromEntries(
    groups.map((group, index) => {
      const { orders, line, inPart } = group;
      const partly = inPart > 0 ? ` (${formatNumber(inPart)} only in part)` : '';
      const text = `${formatCount(orders, 'order')}${partly}, first on line ${formatNumber(line)}: ${describeReason(group)}`;
      return [index === 0 ? `  ${title}` : ' '.repeat(index), text];
    }),
  );
}

function describeReason({ reason, creditLimit }: Cancellation): string {
  const more = creditLimit.amount < MAX_AMOUNT ? ', and --credit-limit gives more' : '';
  const reasons: Record<string, string> = {
    [AS_IN_FILE]: 'as in the file',
    'credit-rejected': `credit of ${formatGroupedMoney(creditLimit)} ran out; for new customers, --revolving frees the credit of paid orders${more}`,
    'stock-rejected': 'stock ran out; --stock gives new products more',
    'payment-declined': 'the payment was declined; --payment-method pays otherwise',
  };
  return reasons[reason] ?? reason;
}

function describeAssumed(currencies: string[]): string | undefined {
  return currencies.length > 0
    ? `taken for ${currencies.join(', ')}, since the file does not say which it is`
    : undefined;
}

/** Describes how long a replay takes, and its longest pause, which reveals a date that is wrong by years. */
function describePace({ takes, longestPause: pause }: Preview): string | undefined {
  if (takes === undefined || !pause) return undefined;
  const longest = `; the longest pause is ${formatDuration(pause.seconds)}, in front of line ${formatNumber(pause.line)}`;
  return formatDuration(takes) + (pause.seconds > 0 ? longest : '');
}

export interface PreviewReport extends Preview {
  file: string;
  /** The shop software that the file was taken to come from. */
  shop: ShopName;
  /** The file's names for the columns that are read. */
  columns: Partial<Record<Column, string[]>>;
  /** The names of the columns that are not read. */
  unread: string[];
  notes: Note[];
}

/** Formats the report of a dry run as text. */
export function formatPreview(preview: PreviewReport): string {
  const { file, shop, columns, rows, orders, guests, parts, totals, from, to, rowsSkipped, rowsLeftOut, problems } =
    preview;
  const joined = columns.customerId ? '' : ', --orders FILE reads their customers from a table of orders';
  const assumed = describeAssumed(preview.assumedCurrencies);
  const renamed = Object.entries(columns).filter(([column, names]) => names.join() !== column);
  const summary = formatFields({
    '  would be placed': formatCount(orders, 'order'),
    ...describeCancellations(preview.cancelled, 'then cancelled'),
    '  of guests': some(guests, 'order', `; --guests skip leaves them out${joined}`),
    '  in parts': some(parts, 'order', '; --many-products skip leaves them out'),
    '  rounded': some(preview.rounded, 'order', ': a line total that its pieces do not divide'),
    '  in total': totals.join(', ') || undefined,
    '  currency': assumed && `${assumed}; --currency CODE does`,
    '  placed': from === undefined ? undefined : `${from} to ${to}`,
    '  takes': describePace(preview),
    '  skipped': some(rowsSkipped, 'row'),
    '  left out': some(rowsLeftOut, 'row', ', as chosen'),
    '  columns': renamed.map(([column, names]) => `${column} ${names.map(quote).join(' or ')}`).join(', ') || undefined,
    '  not read': listNames(preview.unread) || undefined,
  });
  const table = formatTable(
    ['ROWS', 'FIRST LINE', 'WHAT IS WRONG'],
    problems.map((each) => [formatNumber(each.rows), formatNumber(each.line), each.reason]),
  );
  const whose = shop === ANY_SHOP ? '' : `, an export of ${shop}`;
  const notes = preview.notes.map(formatNote).join('\n');
  const head = `${file}: ${formatCount(rows, 'row')}${whose}; nothing was placed\n${summary}`;
  return [head, problems.length > 0 && table, notes].filter(Boolean).join('\n\n');
}

export function formatNote({ text }: Note): string {
  return `note: ${text}`;
}

function formatDuration(seconds: number): string {
  if (seconds < 120) return `${Math.ceil(seconds)} s`;
  if (seconds < 7_200) return `${Math.ceil(seconds / 60)} min`;
  const hours = Math.ceil(seconds / 3_600);
  return hours < 48 ? `${hours} h` : formatCount(Math.ceil(hours / 24), 'day');
}
