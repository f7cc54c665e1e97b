import type { Pod } from '../kubernetes/objects.ts';
import type { Reading } from '../plan/plan.ts';
import type { CancelWatch, IdleGroup } from './idle-groups.ts';
import type { ConsumerGroup, GroupReading } from './kafka-lag.ts';
import type { DatabaseState } from './pod-database.ts';
import type { QueueReader } from './queue-reader.ts';
import type { WorkerCommands } from './worker-commands.ts';

/** Reads one scaling signal of one resource. It may keep state between readings. */
export interface SignalSource {
  read(replicas: Replicas): Promise<Reading>;
  /**
   * Asks to be told when the last reading may no longer hold. A signal without this method must be polled.
   * @returns undefined if the signal must be polled for now
   */
  watch?(changed: () => void): CancelWatch | undefined;
}

/** The ready replicas of a Deployment, its desired replicas (`set`), and its pods. */
export interface Replicas {
  ready: number;
  set: number;
  pods: readonly Pod[];
}

/** The clients from which signals are read. */
export interface SignalReaders {
  readLag(group: ConsumerGroup): Promise<GroupReading>;
  /** Watches the offsets of an idle group. It returns undefined if the log cannot do that. */
  watchLag(group: IdleGroup): CancelWatch | undefined;
  queues: QueueReader;
  kept: Pick<WorkerCommands, 'of'>;
  /**
   * Runs a PromQL query that returns one number.
   * @throws an error with advice if it returns none
   */
  query(text: string): Promise<number>;
  /**
   * Fetches a pod's metrics in Prometheus' text format.
   * @throws when the pod does not answer
   */
  readMetrics(pod: Pod, port: number): Promise<string>;
  askForDatabase(pod: Pod): Promise<DatabaseState>;
}
