interface TopicEvidence {
  /** The topics that the members subscribe to; undefined while the group is empty or rebalancing. */
  subscribed: readonly string[] | undefined;
  /** Topics in which the group has just committed. */
  committedIn: readonly string[];
  /** Whether the Deployment is scaled to zero. */
  isStopped: boolean;
}

/**
 * Returns the topics that a consumer group reads. Kafka keeps the offsets of a topic for days after the group has left
 * it, so offsets alone do not tell.
 * @param known the last result; undefined until members have been seen.
 */
export function topicsOfGroup(
  known: readonly string[] | undefined,
  { subscribed, committedIn, isStopped }: TopicEvidence,
): readonly string[] | undefined {
  // Consumers that choose their partitions themselves commit without being members.
  if (!subscribed) return known && union(known, committedIn);
  // When a Deployment is scaled to zero, its members leave one by one, and the last ones may subscribe to only some of
  // the group's topics. So the known topics are kept.
  return isStopped ? union(known ?? [], subscribed) : subscribed;
}

function union(some: readonly string[], others: readonly string[]): string[] {
  return [...new Set([...some, ...others])].sort();
}
