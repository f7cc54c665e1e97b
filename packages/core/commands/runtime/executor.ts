import type { StreamWrite } from '@tradewind/event-store/port.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';

/** What the receipts of a service need to know of an aggregate or a worker. */
export interface ExecutorTraits {
  /** Whether the part's code has side effects that a rolled-back transaction does not undo. */
  readonly actsOutside: boolean;
  /** For a worker: whether its calls can be confined, so that they take effect only in the commit of their answers. */
  isConfined?(): boolean;
  /** For an aggregate: the wire types of the events that leave its state as it is. */
  readonly unfolded?: readonly string[];
  /** For an aggregate: finds what an earlier command has written to the stream that `command` is for. */
  findWriteOf?(commandId: string, command: Named, lineage: Lineage): Promise<StreamWrite | undefined>;
}

/** The commands of a service that have an aggregate or a worker, by their wire types. */
export type Executors<Executor = ExecutorTraits> = ReadonlyMap<string, { command: CommandType; executor: Executor }>;
