import type { TopicOffsets } from '@tradewind/log/kafka/offset-requests.ts';
import type { OffsetSurvey } from '@tradewind/log/kafka/offset-survey.ts';
import type { GroupLag } from '@tradewind/log/port.ts';

/** The offsets of a consumer group at which nothing has moved for a while. */
export interface Standstill {
  /** All offsets that the group has committed. */
  committed: TopicOffsets;
  /** The ends of the partitions whose lag counts. */
  ends: TopicOffsets;
}

export function standstillAt(commits: readonly GroupLag[], counted: readonly GroupLag[]): Standstill {
  return { committed: byTopic(commits, 'committed'), ends: byTopic(counted, 'next') };
}

/** Whether a survey shows that a group still stands where it stood. An offset that the survey lacks may have moved. */
export function standsStill(group: string, { committed, ends }: Standstill, survey: OffsetSurvey): boolean {
  const now = survey.committed.get(group);
  return now !== undefined && contains(now, committed) && contains(committed, now) && contains(survey.ends, ends);
}

function contains(all: TopicOffsets, some: TopicOffsets): boolean {
  for (const [topic, offsets] of some) {
    const others = all.get(topic) ?? [];
    // An indexed loop takes a fraction of the time of `every`, and this one runs over all partitions of all groups.
    for (let partition = 0; partition < offsets.length; partition += 1)
      if (offsets[partition] !== others[partition] && offsets[partition] !== undefined) return false;
  }
  return true;
}

function byTopic(partitions: readonly GroupLag[], field: 'committed' | 'next'): TopicOffsets {
  const topics: TopicOffsets = new Map();
  for (const each of partitions) {
    const offsets = topics.get(each.topic) ?? [];
    offsets[each.partition] = each[field];
    topics.set(each.topic, offsets);
  }
  return topics;
}
