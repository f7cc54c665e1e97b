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
   * Writes the changes of one partition's batch and the new position atomically, in one round trip. It writes only if
   * the stored position is still `advance.from`. So a consumer that was overtaken changes nothing, and otherwise the
   * states from `projectedStreams` are still current, because a stream belongs to one partition.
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
