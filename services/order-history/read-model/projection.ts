import type { Changes, ProjectedStreams } from '../domain/changes.ts';
import type { OrderStatus, SagaState } from '../domain/order-view.ts';
import type { OrderStream } from '../domain/order-stream.ts';

/** The part of a read model that a projector needs. */
export interface Projection {
  /** Next offset to fold in a partition; undefined before its first batch. */
  position(topic: string, partition: number): Promise<number | undefined>;

  /** Reads the projected state of these streams, in one round trip. */
  projectedStreams(strands: OrderStream[]): Promise<ProjectedStreams>;

  /**
   * Writes the changes of a batch of one partition with its new position, all or none, in one round trip. It compares
   * the old position first: a consumer that was overtaken changes nothing, and what `projectedStreams` returned is
   * still true, because a stream belongs to one partition.
   * @throws CodedError `position-moved` (canRetry: fold again from the new position) · `store-unavailable` (canRetry)
   */
  apply(changes: Changes, advance: Advance): Promise<void>;
}

/** Moves the position of a partition past a batch. */
export interface Advance {
  topic: string;
  partition: number;
  from: number | undefined;
  next: number;
}

/** Next offset to fold in a partition. */
export interface Position {
  topic: string;
  partition: number;
  next: number;
}

/** Orders by status, sagas by state. */
export interface Counts {
  orders: Record<OrderStatus, number>;
  sagas: Record<SagaState, number>;
}
