import { partitionChannel } from '@tradewind/log/group/member.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { STREAMS } from './protocol.ts';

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
