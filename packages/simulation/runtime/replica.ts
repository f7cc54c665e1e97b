import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import type { MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { ReplicaId } from '../plan/faults.ts';
import type { Version } from '../plan/plan.ts';
import type { Machine, SimulatedProcess } from './process.ts';

/** The process that a replica runs at the moment. */
export interface RunningService {
  process: SimulatedProcess;
  service: Service;
  tasks: MemoryTasks;
  /** The service's HTTP handler; absent until the service has started. */ handler?: Handler;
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
