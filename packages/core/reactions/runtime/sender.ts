import type { LogRecord } from '@tradewind/log/port.ts';
import type { PlacedTask } from '../../commands/runtime/backlog/turn.ts';
import type { BacklogAttributes } from '../../commands/engine-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { Chains } from './chains.ts';

/** The first rows wait at most this long for the messages that an earlier release has left in their queue. */
const DRAIN = { longestMs: 30_000, pollMs: 250 };

interface Batch {
  rows: PlacedTask[];
  chains: Chains;
}

/**
 * Takes a reaction's commands to their receiver. Consumers compete for a queue, which loses the order. So a command with a place
 * gets its row here, a batch at a time, and a serial one that must go through its queue names its predecessor.
 */
export class CommandSender {
  readonly #context: PartContext;
  readonly #group: string;
  readonly #queue: { name: string; isShared: boolean };
  readonly #batches = new WeakMap<object, Batch>();
  #drained: Promise<void> | undefined;

  /** @param queue is shared if others than the reaction send to it */
  constructor(context: PartContext, group: string, queue: { name: string; isShared: boolean }) {
    this.#context = context;
    this.#group = group;
    this.#queue = queue;
  }

  /** @param batch is the same for all records that `finish` completes together */
  async send(record: LogRecord, task: PlacedTask, batch: object): Promise<void> {
    const { store, tasks } = this.#context;
    const open = () => ({ rows: [], chains: new Chains(this.#group, store) });
    const { rows, chains } = this.#batches.getOrInsertComputed(batch, open);
    if (task.place) rows.push(task);
    else if (isSerial(task)) await chains.link(record, task, (linked) => tasks.publish([linked]));
    else await tasks.publish([task]);
  }

  async finish(batch: object): Promise<void> {
    const { rows = [], chains } = this.#batches.get(batch) ?? {};
    this.#batches.delete(batch);
    await chains?.save();
    if (rows.length === 0) return;
    await (this.#drained ??= this.#untilDrained());
    await this.#context.tasks.publish(rows);
  }

  /** Sends commands that their receiver has lost. They keep their order among themselves. */
  async resend(lost: { record: LogRecord; task: PlacedTask }[]): Promise<void> {
    const chains = new Chains(this.#group);
    const tasks: PlacedTask[] = [];
    for (const { record, task } of lost) {
      if (task.place || !isSerial(task)) tasks.push(task);
      else await chains.link(record, task, (linked) => tasks.push(linked));
    }
    if (tasks[0]?.place) await this.#context.tasks.publish(tasks);
    else if (tasks.length > 0) await this.#context.store.append([], { tasks });
  }

  /** A release that let the reaction run in any order has sent messages, which the rows would overtake. */
  async #untilDrained(): Promise<void> {
    const { clock } = this.#context.runtime;
    const end = clock.elapsed() + DRAIN.longestMs;
    while (clock.elapsed() < end && (await this.#countMessages()) > 0) await clock.sleep(DRAIN.pollMs);
  }

  async #countMessages(): Promise<number> {
    const { name, isShared } = this.#queue;
    const depths = await this.#context.tasks.depths().catch(() => []);
    const { ready, retrying, unsettled } = depths.find(({ queue }) => queue === name) ?? {};
    // A shared queue always has calls of other senders that run.
    const counts = isShared ? [ready] : [ready, retrying, unsettled];
    return counts.reduce<number>((sum, count) => sum + (count ?? 0), 0);
  }
}

function isSerial({ envelope }: PlacedTask): boolean {
  return (envelope as BacklogAttributes).serial === true;
}
