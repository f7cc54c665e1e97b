import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Topology } from '../port.ts';
import { findMissingTopology, requireQueue, type DeclaredExchange, type DeclaredTopology } from '../topology.ts';
import { MemoryQueue, type DeadTask } from './queue.ts';

/**
 * The data of the in-memory work queue, which survives a simulated crash: exchanges, queues with their messages, and
 * sessions.
 */
export class DurableTasks implements DeclaredTopology {
  readonly exchanges = new Map<string, DeclaredExchange>();
  readonly queues = new Map<string, MemoryQueue>();
  /** The last heartbeat of each session, in epoch ms. */
  readonly sessions = new Map<number, number>();
  /** The wakeups between the clients that share this state. */
  readonly wakeup: Wakeup = localWakeup();
  #lastMessage = 0;
  #lastSession = 0;

  beginSession(now: number): number {
    this.#lastSession += 1;
    this.sessions.set(this.#lastSession, now);
    return this.#lastSession;
  }

  /** Ends a session: its deliveries become ready again, and its temporary queues are deleted. */
  endSession(session: number): void {
    this.sessions.delete(session);
    for (const queue of [...this.queues.values()]) {
      queue.releaseSession(session);
      if (queue.owner === session) this.dropQueue(queue.name);
    }
  }

  /**
   * Creates the missing parts of a topology.
   * @throws CodedError `topology-differs` · `exchange-unknown` · `queue-unknown`
   */
  declare(topology: Topology, session: number): void {
    const { exchanges, queues, bindings } = findMissingTopology(this, topology, session);
    for (const { name, kind } of exchanges) this.exchanges.set(name, { kind, bindings: [] });
    for (const spec of queues) this.queues.set(spec.name, new MemoryQueue(spec, session));
    for (const { exchange, queue, pattern } of bindings)
      this.exchanges.get(exchange)?.bindings.push({ queue, pattern });
  }

  dropQueue(queue: string): void {
    this.queues.delete(queue);
    for (const exchange of this.exchanges.values())
      exchange.bindings = exchange.bindings.filter((binding) => binding.queue !== queue);
  }

  addDead(queue: string, line: string, death: Omit<DeadTask, 'task'>): void {
    this.#lastMessage += 1;
    requireQueue(this, queue).addDead(this.#lastMessage, line, death);
  }

  /** Puts a message at the end of a queue. */
  enqueue(queue: string, line: string): void {
    this.#lastMessage += 1;
    requireQueue(this, queue).add(this.#lastMessage, line);
  }
}
