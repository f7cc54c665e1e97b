import { setTimeout as sleep } from 'node:timers/promises';
import { createProgress, showSteps } from '@tradewind/client/progress.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import {
  attributionOf,
  describeAttribution,
  describePrincipal,
  formatPrincipal,
  PRINCIPAL_KINDS,
} from '@tradewind/messages/principal.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { addCommandGroup, addCommand } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { parseDuration } from '../duration.ts';
import type { EventFilter, ExtensionDefinition } from '../extension.ts';
import { withBrokers } from '../installation/connect.ts';
import { findInstallation } from '../installation/find.ts';
import { unknownName } from '../served-routes.ts';
import { namesOf } from '../system-names.ts';
import { INTERRUPTED, flushOutput, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';
import { MissedCorrelation } from './missed-correlation.ts';
import { pastState } from './past-state.ts';

const POLL_INTERVAL_MS = 250;
const BATCH = 500;

interface Options {
  topic?: string;
  correlation?: string;
  where?: Condition[];
  type?: string;
  by?: string;
  since?: number | string;
  lines: number;
  follow?: true;
  json?: true;
  /** The values of the filter options that the system's commands.ts adds. */
  [filter: string]: unknown;
}

interface Condition {
  field: string;
  value: string;
}

/** The offset at which reading continues in one partition. */
interface PartitionPosition {
  topic: string;
  partition: number;
  next: number;
}

/** `tradewind events`: prints and follows the events in the log. */
export function events(program: Command, context: CommandContext, { eventFilters = [] }: ExtensionDefinition): void {
  const parent = addCommandGroup(program, 'events', {
    summary: 'read the events in the log, or the past state of an aggregate',
    examples: ['events tail', 'events tail --follow --correlation 7f3a'],
  });
  tail(parent, context, eventFilters);
  pastState(parent, context);
}

function tail(parent: Command, context: CommandContext, filters: readonly EventFilter[]): void {
  const { publishers } = context.system.names;
  const added = addCommand(parent, 'tail', {
    summary: 'print the last events of the log, and with --follow new ones as they arrive',
    description:
      'Prints the last events of the log, one on each line, in the order of the log. With --json, each line is a CloudEvents object.',
    examples: [
      'events tail -n 50',
      `events tail --follow --topic ${publishers[0] ?? 'SERVICE'}`,
      'events tail --where FIELD=VALUE --since 2h -n 100',
      'events tail --by operator:olga',
      'events tail --json | jq -r .type | sort | uniq -c',
    ],
    exits: { 0: 'printed', [INTERRUPTED]: 'interrupted while following' },
  })
    .addOption(suggest(new Option('--topic <name>', 'show only the events of this service'), publishers))
    .option('--correlation <id>', 'show only the events of this saga, or of this aggregate if they belong to no saga')
    .option(
      '--where <field=value>',
      'show only events with this value in a field of that name, at any depth of the data; can be repeated',
      parseCondition,
    )
    .option('--type <text>', 'show only events whose type contains this text')
    .option(
      '--by <who>',
      'show only events that this caller caused, such as operator:olga, or that any caller of this kind caused: operator, customer, system',
      parseCaller,
    )
    .addOption(
      new Option('-n, --lines <n>', 'number of past events to print')
        .argParser(wholeNumberParser(0, 10_000))
        .default(10),
    )
    .option('-f, --follow', 'keep printing new events, until Ctrl-C')
    .action((options: Options, command: Command) =>
      withBrokers(command, context, async ({ log }) => {
        const wanted = await chooseTopics(command, context, options.topic);
        const places = (
          await Promise.all(wanted.map(async (topic) => (await log.ends(topic)).map((end) => ({ topic, ...end }))))
        ).flat();
        const fits = createFilter(options, filters);
        const sinceMs = typeof options.since === 'number' ? options.since : Infinity;
        const missed =
          options.correlation && options.lines > 0 && sinceMs === Infinity
            ? new MissedCorrelation(options.correlation)
            : undefined;
        const noting = (record: LogRecord) => (missed?.note(record.envelope), fits(record));
        const reach = { count: options.lines, oldest: Date.now() - sinceMs };
        const last = await search(log, places, { ...reach, fits: noting }, context);
        print(context, options, last.sort(byTime).slice(-options.lines || last.length));
        const doubt = missed?.explain(places.some(({ first }) => first > 0));
        if (doubt) context.err(doubt);
        if (options.follow)
          await follow(log, places, (records) => print(context, options, records.filter(fits)), context);
      }),
    );
  for (const { flags, description } of filters) added.option(flags, description);
  // A filter of the system's own may have this name already.
  if (!added.options.some(({ long }) => long === '--since'))
    added.option(
      '--since <duration>',
      'search only this far back, such as 2h; without it, a rare filter reads whole topics',
      parseDuration,
    );
}

/**
 * Returns the topic of one service, or the topics of all.
 * @throws UserError
 */
async function chooseTopics(command: Command, context: CommandContext, service: string | undefined): Promise<string[]> {
  await using installation = findInstallation(command, context);
  const all = installation.publishers ?? namesOf(await context.system.manifest()).publishers;
  if (service !== undefined && !all.includes(service)) throw unknownName('topic', service, all);
  return (service === undefined ? all : [service]).map(topicOf);
}

/** Searches all partitions backwards. The time left is that of a search that finds too little to end early. */
async function search(
  log: Log,
  places: (PartitionPosition & { first: number })[],
  { fits, ...reach }: { count: number; oldest: number; fits(record: LogRecord): boolean },
  { screen }: CommandContext,
): Promise<LogRecord[]> {
  const shown = createProgress(screen, { keepsLast: false });
  const share = { done: 0, of: places.reduce((sum, { first, next }) => sum + next - first, 0) };
  const counting = (record: LogRecord) => {
    if ((share.done += 1) % BATCH === 0) showSteps(shown)('searching', share);
    return fits(record);
  };
  return (await Promise.all(places.map((place) => readLast(log, place, reach, counting))).finally(shown.end)).flat();
}

/** Reads the last `count` records of a partition that match the filter, back to the time `oldest`. */
async function readLast(
  log: Log,
  { topic, partition, first, next }: PartitionPosition & { first: number },
  { count, oldest }: { count: number; oldest: number },
  fits: (record: LogRecord) => boolean,
): Promise<LogRecord[]> {
  const found: LogRecord[] = [];
  for (let until = next; until > first && found.length < count;) {
    const from = Math.max(first, until - BATCH);
    const records = await readRange(log, { topic, partition, next: from }, until);
    found.unshift(...records.filter((record) => record.at >= oldest && fits(record)));
    if (records.some(({ at }) => at < oldest)) break;
    until = from;
  }
  return found.slice(-count || found.length);
}

/**
 * Reads the records from `place` up to, but not including, `until`. The log may return fewer at a time than asked for.
 */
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

function parseCondition(text: string, before: Condition[] = []): Condition[] {
  const [, field, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (field === undefined) throw new InvalidArgumentError('Write it as FIELD=VALUE.');
  return [...before, { field, value }];
}

function parseCaller(text: string): string {
  if (PRINCIPAL_KINDS.some((kind) => `${text}:`.startsWith(`${kind}:`))) return text;
  throw new InvalidArgumentError(
    `Write KIND or KIND:ID, such as operator:olga. The kinds are ${PRINCIPAL_KINDS.join(', ')}.`,
  );
}

function createFilter(options: Options, own: readonly EventFilter[]): (record: LogRecord) => boolean {
  const { correlation, where = [], type, by } = options;
  const given = own.flatMap((filter) => {
    const value = options[new Option(filter.flags).attributeName()];
    return typeof value === 'string' ? [{ filter, value }] : [];
  });
  return ({ envelope }) =>
    (correlation === undefined || envelope.correlationid === correlation) &&
    (type === undefined || envelope.type.includes(type)) &&
    (by === undefined ||
      [formatPrincipal(envelope), describePrincipal(formatPrincipal(envelope))].some((name) =>
        `${name}:`.startsWith(`${by}:`),
      )) &&
    where.every((condition) => holdsIn(envelope.data, condition)) &&
    given.every(({ filter, value }) => filter.matches(envelope, value));
}

/** Whether an event's data meets a `--where` condition. A list matches if any of its items does. */
function holdsIn(data: unknown, condition: Condition): boolean {
  if (typeof data !== 'object' || data === null) return false;
  const isWanted = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value)) === condition.value;
  return Object.entries(data).some(
    ([field, value]) => (field === condition.field && [value].flat().some(isWanted)) || holdsIn(value, condition),
  );
}

function print({ out }: CommandContext, { json }: Options, records: LogRecord[]): void {
  for (const record of records) out(json ? JSON.stringify(toJson(record)) : formatLine(record));
}

function toJson({ topic, partition, offset, envelope }: LogRecord): object {
  return { topic, partition, offset, ...envelope };
}

function formatLine({ envelope }: LogRecord): string {
  const { time, type, subject, streamversion } = envelope;
  const version = streamversion === undefined ? '' : `@${streamversion}`;
  return `${time}  ${type.replace(/^tradewind\./, '').padEnd(28)}  ${escapeControls(`${subject}${version}  by ${describeAttribution(attributionOf(envelope))}`)}`;
}

function byTime(a: LogRecord, b: LogRecord): number {
  return a.at - b.at || a.topic.localeCompare(b.topic) || a.partition - b.partition || a.offset - b.offset;
}
