import { setTimeout as sleep } from 'node:timers/promises';
import { escapeControls } from '@tradewind/access/escape-controls.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { Option, type Command } from 'commander';
import { withBrokers } from '../brokers.ts';
import { addCommandGroup, addCommand } from '../command-help.ts';
import { foreignSystemOf, loadSystemOf } from '../system-file.ts';
import { resolveTarget } from '../target.ts';
import { INTERRUPTED, UserError, flushOutput, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

const POLL_INTERVAL_MS = 250;
const BATCH = 500;

interface Options {
  topic?: string;
  order?: string;
  product?: string;
  type?: string;
  lines: number;
  follow?: true;
  json?: true;
}

/** Where reading goes on in each partition. */
interface PartitionPosition {
  topic: string;
  partition: number;
  next: number;
}

/** `tradewind events …` */
export function events(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'events', {
    summary: 'what stands in the log',
    examples: ['events tail', 'events tail --follow --order 7f3a'],
  });
  tail(parent, context);
}

function tail(parent: Command, context: CommandContext): void {
  addCommand(parent, 'tail', {
    summary: 'print the last events of the log, and with --follow those that come',
    description:
      'Prints the last events of the log, a line each (with --json, a CloudEvents object a line), in the order in which the log took them.',
    examples: [
      'events tail -n 50',
      'events tail --follow --topic payments',
      'events tail --topic inventory --product tea -n 100',
      'events tail --json | jq -r .type | sort | uniq -c',
    ],
    exits: { 0: 'printed', [INTERRUPTED]: 'interrupted while following' },
  })
    .addOption(
      // The choices serve help and completion. Which are valid is known only with the platform.
      new Option('--topic <name>', "of this service only: one of your system's, or of the shop's")
        .choices(Object.keys(topics))
        .argParser((name) => name),
    )
    .option(
      '--order <id>',
      'of this order only (or of this customer or product, for what belongs to no order); in your own system, a correlation id',
    )
    .option('--product <id>', 'of this product only, with the orders that have it')
    .option('--type <text>', 'of types that contain this, such as order.placed')
    .addOption(new Option('-n, --lines <n>', 'how many at first').argParser(wholeNumberParser(0, 10_000)).default(10))
    .option('-f, --follow', 'go on with what comes, until Ctrl-C')
    .action((options: Options, command: Command) =>
      withBrokers(command, context, async ({ log }) => {
        const wanted = pickTopics(await readTopics(command, context), options.topic);
        const places = (
          await Promise.all(wanted.map(async (topic) => (await log.ends(topic)).map((end) => ({ topic, ...end }))))
        ).flat();
        const fits = createFilter(options);
        const last = (await Promise.all(places.map((place) => readLast(log, place, options.lines, fits)))).flat();
        print(context, options, last.sort(byTime).slice(-options.lines || last.length));
        if (options.follow)
          await follow(log, places, (records) => print(context, options, records.filter(fits)), context);
      }),
    );
}

/** The topic of each service that has events, in the system that the platform runs. */
async function readTopics(command: Command, context: CommandContext): Promise<Map<string, string>> {
  const place = resolveTarget(command, context);
  if (foreignSystemOf(place, context) === undefined) return new Map(Object.entries(topics));
  const { services } = await loadSystemOf(place, context);
  return new Map(services.filter(({ needs }) => needs.store).map(({ name }) => [name, topicOf(name)]));
}

/** @throws UserError */
function pickTopics(all: Map<string, string>, service: string | undefined): string[] {
  if (service === undefined) return [...all.values()];
  const topic = all.get(service);
  if (topic !== undefined) return [topic];
  throw new UserError(
    `option '--topic <name>' argument '${service}' is invalid. Allowed choices are ${[...all.keys()].join(', ')}.`,
  );
}

/** Up to `count` records that fit, from the end of a partition backwards. */
async function readLast(
  log: Log,
  { topic, partition, first, next }: PartitionPosition & { first: number },
  count: number,
  fits: (record: LogRecord) => boolean,
): Promise<LogRecord[]> {
  const found: LogRecord[] = [];
  for (let until = next; until > first && found.length < count;) {
    const from = Math.max(first, until - BATCH);
    const records = await readRange(log, { topic, partition, next: from }, until);
    found.unshift(...records.filter(fits));
    until = from;
  }
  return found.slice(-count || found.length);
}

/** Records from `place` up to before `until`; the log may give less at a time than it is asked for. */
async function readRange(log: Log, place: PartitionPosition, until: number): Promise<LogRecord[]> {
  const all: LogRecord[] = [];
  for (let from = place.next; from < until;) {
    const records = await log.read(place.topic, place.partition, from, until - from);
    const last = records.at(-1);
    if (!last) break;
    all.push(...records.filter(({ offset }) => offset < until));
    from = last.offset + 1;
  }
  return all;
}

async function follow(
  log: Log,
  places: PartitionPosition[],
  take: (records: LogRecord[]) => void,
  context: CommandContext,
): Promise<void> {
  const interrupted = context.interrupted();
  while (!interrupted.aborted) {
    const read = await Promise.all(
      places.map(async (place) => {
        const records = await log.read(place.topic, place.partition, place.next, BATCH);
        place.next = (records.at(-1)?.offset ?? place.next - 1) + 1;
        return records;
      }),
    );
    const came = read.flat().sort(byTime);
    take(came);
    await flushOutput(context);
    if (came.length === 0) await sleep(POLL_INTERVAL_MS, undefined, { signal: interrupted }).catch(() => undefined);
  }
  context.exit(INTERRUPTED);
}

function createFilter({ order, product, type }: Options): (record: LogRecord) => boolean {
  return ({ envelope }) =>
    (order === undefined || envelope.correlationid === order) &&
    (product === undefined || concernsProduct(envelope.data, product)) &&
    (type === undefined || envelope.type.includes(type));
}

/** Whether the data of an event names a product, itself or in a line. */
function concernsProduct(data: unknown, productId: string): boolean {
  const { productId: own, lines } = data as { productId?: unknown; lines?: unknown };
  return own === productId || (Array.isArray(lines) && lines.some((line) => concernsProduct(line, productId)));
}

function print({ out }: CommandContext, { json }: Options, records: LogRecord[]): void {
  for (const record of records) out(json ? JSON.stringify(toJson(record)) : formatLine(record));
}

function toJson({ topic, partition, offset, envelope }: LogRecord): object {
  return { topic, partition, offset, ...envelope };
}

function formatLine({ envelope: { time, type, subject, streamversion } }: LogRecord): string {
  const version = streamversion === undefined ? '' : `@${streamversion}`;
  return `${time}  ${type.replace(/^tradewind\./, '').padEnd(28)}  ${escapeControls(subject)}${version}`;
}

function byTime(a: LogRecord, b: LogRecord): number {
  return a.at - b.at || a.topic.localeCompare(b.topic) || a.partition - b.partition || a.offset - b.offset;
}
