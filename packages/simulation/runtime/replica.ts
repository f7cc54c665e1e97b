import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import type { MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { ReplicaId } from '../plan/faults.ts';
import type { Machine, SimulatedProcess } from './process.ts';

/** The process that a replica runs at the moment. */
export interface RunningService {
  process: SimulatedProcess;
  service: Service;
  tasks: MemoryTasks;
  /** Absent until the service has started. */ handler?: Handler;
}

/** One replica of a service, with its machine. It runs one process after another. */
export class Replica implements Machine {
  readonly name: string;
  readonly id: ReplicaId;
  readonly index: number;
  skewMs = 0;
  slowness = 1;
  /** Network cuts in force: while there are any, no HTTP request or answer comes through. */
  networkCuts = 0;
  runs = 0;
  running: RunningService | undefined;

  constructor(id: ReplicaId, index: number) {
    this.name = `${id.service}-${id.index}`;
    this.id = id;
    this.index = index;
  }
}
