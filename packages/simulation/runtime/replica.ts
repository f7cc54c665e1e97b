import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { ReplicaId } from '../plan/faults.ts';
import type { Version } from '../plan/plan.ts';
import type { Machine, SimulatedProcess } from './process.ts';

/** What a replica runs at the moment. On one database, the replicas with one index run in the same process. */
export interface RunningService {
  process: SimulatedProcess;
  /** The connection to the work queue, which breaks when the process dies. A gateway has none. */
  tasks?: MemoryTasks;
  /** The service's HTTP handler; absent until the process has started, and once it stops. */
  handler?: Handler;
  /** Stops the whole process in order, once it has started. Only the first member has it, and only until it is called. */
  stop?: () => Promise<void>;
}

/** One replica of a service, with its machine. It runs one process after another. */
export class Replica implements Machine {
  readonly name: string;
  readonly id: ReplicaId;
  readonly index: number;
  skewMs = 0;
  slowness = 1;
  /** The number of active network partitions. While it is above 0, no HTTP request or response gets through. */
  networkCuts = 0;
  runs = 0;
  version: Version | undefined;
  running: RunningService | undefined;

  constructor(id: ReplicaId, index: number, version?: Version) {
    this.version = version;
    this.name = `${id.service}-${id.index}`;
    this.id = id;
    this.index = index;
  }
}
