import type { TopicSpec } from '../port.ts';

export type Setting = [name: string, value: string];

/**
 * The number of segments in a retention period. Kafka deletes only whole expired segments, so each must span much less
 * than the retention.
 */
const SEGMENTS_PER_RETENTION = 4;
/** A segment spans at most this time, which is Kafka's default. A deleted record stays on disk until its whole segment is deleted. */
export const MAX_SEGMENT_MS = 7 * 24 * 3_600_000;
export const SEGMENT_LIMIT: Setting = ['segment.ms', String(MAX_SEGMENT_MS)];

/** Kafka's default limit for a batch, which our largest batch and message fit. */
const MAX_BATCH_BYTES = 1_048_588;

/** Policies of managed clusters reject this setting whatever its value, so a topic can be created without it. */
export const UNCLEAN_ELECTION = 'unclean.leader.election.enable';

/** Settings that the guarantees of the log depend on, whatever the defaults of the broker are. */
export function topicSettings({ retentionMs }: Pick<TopicSpec, 'retentionMs'>): Setting[] {
  return [
    ...retentionSettings(retentionMs),
    // A size limit deletes the oldest records; compaction deletes all but the last record of a key.
    ['retention.bytes', '-1'],
    ['cleanup.policy', 'delete'],
    // The broker sets the timestamps, since those of publishers depend on their clocks.
    ['message.timestamp.type', 'LogAppendTime'],
    ['max.message.bytes', String(MAX_BATCH_BYTES)],
    // A replica that lacks acknowledged records must not become the leader.
    [UNCLEAN_ELECTION, 'false'],
    ['compression.type', 'producer'],
  ];
}

/** Returns a topic's retention settings. `-1` keeps all records. */
function retentionSettings(retentionMs: number | undefined): Setting[] {
  if (retentionMs === undefined) return [['retention.ms', '-1']];
  return [
    ['retention.ms', String(retentionMs)],
    ['segment.ms', String(Math.max(1, Math.min(Math.floor(retentionMs / SEGMENTS_PER_RETENTION), MAX_SEGMENT_MS)))],
  ];
}

/** Other values that an existing topic may keep: every codec can be read, and larger batches do no harm. */
const SUFFICES: Record<string, (value: string) => boolean> = {
  'compression.type': () => true,
  'max.message.bytes': (value) => Number(value) >= MAX_BATCH_BYTES,
};

/** Returns the settings that an existing topic needs to have changed. */
export function differingSettings(spec: TopicSpec, values: ReadonlyMap<string, string | null>): Setting[] {
  return topicSettings(spec).filter(([name, wanted]) => {
    const value = values.get(name);
    return value !== wanted && !(typeof value === 'string' && SUFFICES[name]?.(value));
  });
}
