import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import type { Task } from '@tradewind/tasks/port.ts';

// A backlog has one row for each command of a queue that waits. This port only stores and sorts the rows. Which of them may
// start is decided in packages/core/commands/runtime/backlog. All times are epoch milliseconds by the backlog's clock. That runs
// with the store's clock, but never goes back behind the backlog's last change. So a step back delays no row by more than its wait.

/** Each key has a line of rows in each lane. A row in this lane needs no call, so no hold and no order keeps it back. */
export const FREE_LANE = 0;

/** The word under which a row is counted while it waits behind an earlier one of its stream. */
export const BEHIND = 'earlier';

/**
 * Returns the lane of a row that takes the priority of other lanes, if one of them is more urgent. From 2 on, two lanes in a row
 * have one priority, and the row keeps its side of the pair.
 */
export function hastenedLane(own: number, others: number[]): number {
  return others.reduce((lane, other) => (other > 1 ? Math.min(lane, other - (other % 2) + (own % 2)) : lane), own);
}

const PAGE_SIZE = 200;

export interface Backlogs {
  /**
   * Makes a step's changes in the order of its fields, all or none, and reads the backlog as it is then. A step without changes
   * writes nothing, unless the store's clock has gone back.
   * @throws CodedError `store-unavailable`
   */
  stepBacklog(queue: string, step: BacklogStep): Promise<BacklogView>;
  /** Counts the rows of these backlogs without reading them, in the order of `queues`. */
  summarizeBacklogs(queues: string[]): Promise<BacklogSummary[]>;
  /** Returns the number of a backlog's rows if this command has one, and otherwise 0. Concurrent calls share a statement. */
  sizeOfBacklogWith(queue: string, commandId: string): Promise<number>;
  /** Whether a backlog has a row of this stream. Concurrent calls share a statement. */
  hasStreamInBacklog(queue: string, stream: string): Promise<boolean>;
  /** Reads a page of a backlog's commands, oldest first. Large commands may end before `limit`: see `isFullPage`. */
  listBacklog(queue: string, after: ListedCommand | undefined, limit: number): Promise<ListedCommand[]>;
}

export interface BacklogStep {
  /** How many rows the view should offer. Default 0. */
  want?: number;
  /** The process that makes the step. A step with changes renews its lease, and replaces what it tells the others. */
  holder?: { id: string; leaseMs: number; share: unknown };
  /** Deletes rows of the holder. One that was asked for again since its claim goes to the free lane instead. */
  remove?: string[];
  /** Lets rows of the holder wait again. */
  putBack?: Waiting[];
  /** Frees the rows of a holder that is gone or has lost them, as `redelivered`. */
  release?: { id: string; holder: string }[];
  /**
   * Adds rows, each id once. If a command has a row already, that keeps its place, and takes the message that was sent first.
   * Then each row of a series, except the one with the highest rank, goes to the free lane and waits for `replaced`.
   */
  add?: NewRow[];
  /** Moves rows to the free lane, at once or when their holders settle them. */
  recheck?: string[];
  /** Keeps the lines of keys back. */
  hold?: { key: string; forMs: number }[];
  /** Ends the holds of all keys, and makes the rows due that wait for this word. */
  lift?: string;
  /** Is merged into the backlog's state, where `null` removes a field. That counts as a new revision. */
  state?: object;
  /** Gives due rows to the holder, and merges `state`, unless the backlog has another revision. The claimed keys have had their turn. */
  claim?: { revision: number; ids: string[]; state?: object };
}

/** How a row waits. */
export interface Waiting {
  id: string;
  /** From 0 to 99. */
  lane: number;
  waitMs: number;
  /** The word under which the row is counted. */
  waitsFor: string;
  /** What its holders keep of the row's attempts. A summary shows the `error` with the latest `failedAt`. */
  notes: { error?: string | undefined; failedAt?: number | undefined };
}

export interface NewRow extends Waiting {
  task: Task;
  /** When the message was sent, by its sender's clock. */
  sentAt: number;
  redelivered: boolean;
  key: string;
  /**
   * Whether the rows of the key start by rank, so that one which is not due holds back the others. The key then has the priority
   * of its most urgent row. Otherwise they start by due time.
   */
  inOrder: boolean;
  /** A rank that contradicts the positions in a stream is moved between those of the row's neighbours there. */
  rank: number;
  /** Decides between equal ranks, and is the position of a row that has a stream. Default: the order of adding. */
  tie?: number | undefined;
  stream?: string | undefined;
  /**
   * Whether the row stays out of its key's lines while its stream has an earlier row, unless it is in the free lane. The first row
   * of the stream takes the priority of the most urgent one that waits so.
   */
  isSerial?: boolean | undefined;
  series?: string | undefined;
  /** Set if the holder has begun with the command. It gets the row, unless another holder has it. */
  isHeld?: boolean;
}

export interface BacklogView {
  now: number;
  /** How far the backlog's clock is ahead of the store's. */
  aheadMs: number;
  revision: number;
  state: object;
  /** The number of all rows. */
  size: number;
  /** The processes that have made changes lately. */
  holders: Record<string, { until: number; share: unknown }>;
  held: { id: string; key: string; lane: number; holder: string }[];
  /**
   * The first due rows of each lane's first lines, by lane, turn and place. A line's `turn` is the latest of its first row's
   * due time, its key's last claim and the end of its key's hold. Each held row adds one line to those that are wanted.
   */
  ready: { id: string; key: string; lane: number; dueAt: number; turn: number }[];
  /** The next turn that has not come yet. */
  nextAt: number | null;
  /** The rows that this step has claimed, in any order. */
  claimed: ClaimedRow[];
}

export interface ClaimedRow extends Pick<
  NewRow,
  'id' | 'key' | 'lane' | 'waitsFor' | 'notes' | 'task' | 'redelivered'
> {
  inOrder: boolean;
  /** Whether the row has failed, and later rows of its stream or its key wait for it. */
  holdsOthers: boolean;
}

export interface BacklogSummary extends Pick<BacklogView, 'now' | 'aheadMs'> {
  state: object;
  /** The number of rows that processes hold. */
  held: number;
  /** The rows that no process holds, by what they wait for. */
  counts: Record<string, number>;
  /** When the oldest of those was added. */
  since: number | null;
  /** The error of the row that has failed last. */
  error: string | null;
}

export interface ListedCommand {
  id: string;
  since: number;
  task: Task;
}

/** Whether a step changes anything. */
export function hasChanges({ remove, putBack, release, add, recheck, hold, lift, state, claim, holder }: BacklogStep) {
  const lists = [remove, putBack, release, add, recheck, hold];
  return lists.some((list) => list?.length) || (lift ?? state ?? claim ?? holder) !== undefined;
}

/** Reads all commands of a backlog, a page at a time and oldest first. */
export async function* readBacklog(store: Backlogs, queue: string): AsyncIterable<ListedCommand[]> {
  for (let last: ListedCommand | undefined; ;) {
    const page = await store.listBacklog(queue, last, PAGE_SIZE);
    if (page.length > 0) yield page;
    if (!isFullPage(page, PAGE_SIZE)) return;
    last = page.at(-1);
  }
}
