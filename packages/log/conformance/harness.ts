import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Log, LogRecord, Message } from '../port.ts';

/** A log under test, with the clients that several processes would have. */
export interface LogFixture {
  /** Opens one more client of the same log. */
  client(): Promise<Log>;
  /** How to start a consumer process, if the adapter supports several processes. */
  consumer?: { script: string; options: Record<string, unknown> };
  /** Closes the log and its clients. */
  close(): Promise<void>;
}

/** Shared by the tests of a suite: one log, two clients of it, and unique names. */
export interface LogTestBed {
  log: Log;
  other: Log;
  opened: LogFixture;
  /** Creates a new topic. */
  topic(partitions: number, retentionMs?: number): Promise<string>;
  group(): string;
}

let names = 0;
const started = Date.now().toString(36);
const uniqueName = (what: string): string => `${what}-${started}-${(names += 1)}`;

export async function openLogTestBed(open: () => Promise<LogFixture>): Promise<LogTestBed> {
  const opened = await open();
  const log = await opened.client();
  return {
    log,
    other: await opened.client(),
    opened,
    async topic(partitions, retentionMs) {
      const name = uniqueName('topic');
      await log.ensureTopics([{ name, partitions, retentionMs }]);
      return name;
    },
    group: () => uniqueName('group'),
  };
}

export function message(key: string, n: number, data: unknown = { n }): Message {
  const envelope: Envelope = {
    specversion: '1.0',
    id: `${key}-${n}`,
    source: '/tradewind/test',
    type: 'tradewind.test.happened.v1',
    subject: key,
    time: '2026-01-01T00:00:00.000Z',
    datacontenttype: 'application/json',
    partitionkey: key,
    correlationid: key,
    causationid: 'test',
    data,
  };
  return { key, envelope };
}

/** Builds `count` messages over some keys, numbered from `first`. */
export function messages(count: number, { first = 0, keys = 10 } = {}): Message[] {
  return Array.from({ length: count }, (_, n) => message(`key-${(first + n) % keys}`, first + n));
}

export function messageNumber(record: LogRecord): number {
  return (record.envelope.data as { n: number }).n;
}

/** Resolves when `condition` holds; rejects with `what` after a timeout. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  withinMs = 20_000,
): Promise<void> {
  const end = Date.now() + withinMs;
  while (!(await condition())) {
    if (Date.now() > end) throw new Error(`waited in vain until ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Reads every record of a topic, partition by partition. */
export async function readTopic(log: Log, topic: string): Promise<LogRecord[]> {
  const all: LogRecord[] = [];
  for (const { partition, first } of await log.ends(topic)) {
    let page = await log.read(topic, partition, first, 400);
    for (let last = page.at(-1); last; last = page.at(-1)) {
      all.push(...page);
      page = await log.read(topic, partition, last.offset + 1, 400);
    }
  }
  return all;
}

/** Creates a gate that blocks until a test opens it. */
export function gate(): { opened: Promise<void>; open(): void } {
  let open: () => void = () => undefined;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}
