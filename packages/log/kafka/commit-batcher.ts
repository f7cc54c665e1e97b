import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { partitionName, type Lease } from '../group/store.ts';
import type { KafkaCluster } from './cluster.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import { toLogError, BrokerError } from './failure.ts';
import { MEMBERSHIP_LOST_CODES, type GroupSession } from './session.ts';

/** Whether a position was committed, or the error that leaves it unknown. */
type CommitResult = boolean | Error;

export type CommitBatcher = Batcher<{ lease: Lease; next: number }, CommitResult>;

/**
 * Commits a member's positions, those of several partitions in one request.
 * @param holds whether this member, and no other, owns a partition.
 * @param isReleasing whether this member waits to release a partition.
 */
export function createCommitBatcher(
  cluster: KafkaCluster,
  session: GroupSession,
  holds: (lease: Lease) => boolean,
  isReleasing: (lease: Lease) => boolean,
): CommitBatcher {
  async function send(positions: { lease: Lease; next: number }[]): Promise<CommitResult[]> {
    const asked = session.identity;
    const held = positions
      .filter(({ lease }) => holds(lease))
      .map(({ lease: { topic, partition }, next }) => ({ topic, partition, next }));
    const answers =
      held.length > 0 ? await cluster.callCoordinator(asked.group, (connection) => connection.commit(asked, held)) : [];
    const errors = new Map(answers.map((each) => [partitionName(each), each.error]));
    const out = [...errors.values()].find((error) => MEMBERSHIP_LOST_CODES.has(error));
    if (out) session.handleResponse(asked, out);
    return positions.map(({ lease }) => outcome(lease, errors.get(partitionName(lease))));
  }

  function outcome(lease: Lease, error: KafkaErrorCode | undefined): CommitResult {
    if (error === 'NONE') return true;
    if (!holds(lease)) return false;
    // A deleted partition may never return, and retries would hold up the rebalance or the stop for as long.
    if (error === 'UNKNOWN_TOPIC_OR_PARTITION' && isReleasing(lease)) return false;
    if (error === 'NOT_COORDINATOR' || error === 'COORDINATOR_NOT_AVAILABLE') cluster.forgetCoordinator(lease.group);
    return new BrokerError(error ?? 'OTHER', `position of ${partitionName(lease)}`);
  }

  return new Batcher({ send, weigh: () => 1, maxWeight: 10_000 });
}

/**
 * Returns whether a position was committed.
 * @throws CodedError when that is not known.
 */
export function requireCommitResult(outcome: CommitResult): boolean {
  if (typeof outcome === 'boolean') return outcome;
  throw toLogError(outcome);
}
