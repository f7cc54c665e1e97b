import type { Clock } from '@tradewind/chassis/clock.ts';
import { partitionChannel } from '@tradewind/log/group/member.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { STREAMS, TIME } from './protocol.ts';

/** How far the data of a source has followed the log. */
export interface Head {
  /** Names the copy of the data that is read. Offsets of different copies cannot be compared. */
  copy: string;
  /** The next offset of each partition, by topic. A partition that is not listed stands at 0. */
  offsets: Record<string, number[]>;
}

/** Data that event streams show. Its changes are derived from the log, so every replica can tell them, and none stores them. */
export interface ChangeSource {
  name: string;
  readHead(): Promise<Head>;
  /** Lists the `Wakeup` channels that are hinted when the head moves. Without them, the source is polled. */
  channelsOf?(head: Head): string[];
  /** Returns the names, as `dependOn` gets them, of what these records have changed; undefined if that is not known. */
  namesIn(records: LogRecord[], head: Head): Promise<string[] | undefined>;
}

/** Data whose changes are not in the log, and that keeps track of them itself. */
export interface TrackedSource {
  name: string;
  /** Returns the names of what has changed since a cursor, which is safe in a URL. `names` is undefined if that is not known. */
  namesSince(cursor: string | undefined): Promise<{ cursor: string; names: string[] | undefined; channels: string[] }>;
}

/** What reports no changes, such as the answer to a question, is read again at this interval. */
const REREAD_MS = 5_000;

/** Creates the source that stands in for data which reports no changes. Its one name is `TIME`. */
export function passingTime(clock: Clock): TrackedSource {
  return {
    name: TIME,
    async namesSince(before) {
      const period = Math.floor(clock.now() / REREAD_MS);
      // The clocks of two replicas may be in neighbouring periods, which must not count as a change at each poll.
      const isOver = before === undefined || period > Number(before) || period < Number(before) - 1;
      return isOver
        ? { cursor: String(period), names: [TIME], channels: [] }
        : { cursor: before, names: [], channels: [] };
    },
  };
}

export function toOffsets(positions: { topic: string; partition: number; next: number }[]): Head['offsets'] {
  const offsets: Head['offsets'] = {};
  for (const { topic, partition, next } of positions) {
    const ofTopic = (offsets[topic] ??= []);
    while (ofTopic.length < partition) ofTopic.push(0);
    ofTopic[partition] = next;
  }
  return offsets;
}

/** Creates the source of a service's aggregates and sagas. Each of their commits reaches the service's topic. */
export function streamsOf(log: Pick<Log, 'ends'>, topic: string): ChangeSource {
  return {
    name: STREAMS,
    readHead: async () => ({
      copy: '',
      offsets: toOffsets((await log.ends(topic)).map((each) => ({ ...each, topic }))),
    }),
    channelsOf: ({ offsets }) => (offsets[topic] ?? []).map((_, partition) => partitionChannel({ topic, partition })),
    namesIn: async (records) => records.map(({ envelope }) => envelope.subject),
  };
}
