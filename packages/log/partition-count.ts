import { logErrors, type PublishOptions, type TopicSpec } from './port.ts';

/**
 * Checks an existing topic's number of partitions.
 * @throws CodedError `topic-differs` unless the spec accepts `actual`.
 */
export function requireAcceptedCount({ name, partitions, acceptExisting }: TopicSpec, actual: number): void {
  if (actual !== partitions && !acceptExisting)
    throw logErrors.error('topic-differs', `${name} has ${actual} partitions, not ${partitions}`);
}

/**
 * Returns the number of partitions over which a publish spreads its keys.
 * @throws CodedError `log-unavailable`, so that the publisher tries again: partitions can be added.
 */
export function spreadOver(topic: string, actual: number, { partitions = actual }: PublishOptions = {}): number {
  if (!Number.isInteger(partitions) || partitions < 1)
    throw new RangeError(`partitions must be a whole number of 1 or more, not ${partitions}`);
  if (partitions > actual)
    throw logErrors.error('log-unavailable', `${topic} has ${actual} partitions, and its keys need ${partitions}`);
  return partitions;
}
