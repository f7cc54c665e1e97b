import { formatCount, formatFields, formatNumber, formatTable, progressBlocks } from '@tradewind/cli/index.ts';
import type { RowError } from './assemble-orders.ts';
import type { Column } from './columns/fields.ts';
import { ANY_SHOP, type ShopName } from './columns/shops.ts';
import type { Preview } from './preview.ts';
import { quote } from './problem.ts';
import type { ReplayProgress } from './replay.ts';

const SPAN_MS = 10_000;

interface Sample {
  at: number;
  bytes: number;
  orders: number;
}

/** How much of a file has been read before its first order is placed. */
export function readingLine(bytes: number, size: number): string {
  return `${progressBlocks(bytes, size)} ${formatShare(bytes, size)}  read`;
}

function formatShare(bytes: number, size: number): string {
  return `${String(Math.floor((bytes / Math.max(size, 1)) * 100)).padStart(3)}%`;
}

/** How far an import is, on one line. Rate and time left follow from the last ten seconds; nothing is left to tell of them at the end of the file. */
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
      ...(size > 0 ? [`${progressBlocks(bytes, size)} ${formatShare(bytes, size)}`] : []), // a pipe has no size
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
  /** Requests that had to be sent more than once. */
  resent: number;
  /** The first thousand rows in error. */
  errors: RowError[];
  /** Whether the file was read to its end. */
  complete: boolean;
}

/** What became of an import, for people. */
export function formatImportReport({
  file,
  rows,
  placed,
  thereAlready,
  rowsSkipped,
  rowsLeftOut,
  pricedOtherwise,
  registered,
  assumedCurrencies,
  seconds,
  resent,
  complete,
}: ImportReport): string {
  const orders = placed + thereAlready;
  const some = (n: number, what: string, more = '') => (n > 0 ? `${formatCount(n, what)}${more}` : undefined);
  const known = [some(registered.customers, 'customer'), some(registered.products, 'product')].filter(
    (each) => each !== undefined,
  );
  return `${file}: ${formatCount(rows, 'row')}${complete ? '' : ' so far; run it again to go on'}\n${formatFields({
    '  placed': formatCount(placed, 'order'),
    '  there already': some(thereAlready, 'order'),
    '  skipped': some(rowsSkipped, 'row'),
    '  left out': some(rowsLeftOut, 'row', ', as chosen'),
    '  registered': known.join(', ') || undefined,
    '  priced otherwise': some(
      pricedOtherwise,
      'order',
      ': placed before at other prices, or a line total that its pieces do not divide',
    ),
    '  currency': describeAssumed(assumedCurrencies),
    '  sent again': some(resent, 'request'),
    '  took': `${formatDuration(seconds)}, ${formatNumber(Math.round(orders / Math.max(seconds, 0.001)))} orders/s`,
  })}`;
}

function describeAssumed(currencies: string[]): string | undefined {
  return currencies.length > 0
    ? `taken for ${currencies.join(', ')}, since the file does not say which it is`
    : undefined;
}

/** A date that is wrong by years makes a replay wait for them. */
function describePace({ takes, longestPause: pause }: Preview): string | undefined {
  if (takes === undefined || !pause) return undefined;
  const longest = `; the longest pause is ${formatDuration(pause.seconds)}, in front of line ${formatNumber(pause.line)}`;
  return formatDuration(takes) + (pause.seconds > 0 ? longest : '');
}

export interface PreviewReport extends Preview {
  file: string;
  /** Whose export it was taken for. */
  shop: ShopName;
  /** What the file calls the columns that are read. */
  columns: Partial<Record<Column, string[]>>;
}

/** What an import would do, for people. */
export function formatPreview(preview: PreviewReport): string {
  const { file, shop, columns, rows, orders, guests, parts, totals, from, to, rowsSkipped, rowsLeftOut, problems } =
    preview;
  const some = (n: number, more: string) => (n > 0 ? `${formatCount(n, 'row')}${more}` : undefined);
  const someOrders = (n: number, more: string) => (n > 0 ? `${formatCount(n, 'order')}${more}` : undefined);
  const joined = columns.customerId ? '' : ', --orders FILE reads their customers from a table of orders';
  const assumed = describeAssumed(preview.assumedCurrencies);
  const renamed = Object.entries(columns).filter(([column, names]) => names.join() !== column);
  const summary = formatFields({
    '  would be placed': formatCount(orders, 'order'),
    '  of guests': someOrders(guests, `; --guests skip leaves them out${joined}`),
    '  in parts': someOrders(parts, '; --many-products skip leaves them out'),
    '  rounded': someOrders(preview.rounded, ': a line total that its pieces do not divide'),
    '  in total': totals.join(', ') || undefined,
    '  currency': assumed && `${assumed}; --currency CODE does`,
    '  placed': from === undefined ? undefined : `${from} to ${to}`,
    '  takes': describePace(preview),
    '  skipped': some(rowsSkipped, ''),
    '  left out': some(rowsLeftOut, ', as chosen'),
    '  columns': renamed.map(([column, names]) => `${column} ${names.map(quote).join(' or ')}`).join(', ') || undefined,
  });
  const table = formatTable(
    ['ROWS', 'FIRST LINE', 'WHAT IS WRONG'],
    problems.map((each) => [formatNumber(each.rows), formatNumber(each.line), each.reason]),
  );
  const whose = shop === ANY_SHOP ? '' : `, an export of ${shop}`;
  return `${file}: ${formatCount(rows, 'row')}${whose}; nothing was placed\n${summary}${problems.length > 0 ? `\n\n${table}` : ''}`;
}

function formatDuration(seconds: number): string {
  if (seconds < 120) return `${Math.ceil(seconds)} s`;
  if (seconds < 7_200) return `${Math.ceil(seconds / 60)} min`;
  const hours = Math.ceil(seconds / 3_600);
  return hours < 48 ? `${hours} h` : formatCount(Math.ceil(hours / 24), 'day');
}
