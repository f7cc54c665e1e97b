import type { Tasks } from '@tradewind/tasks/port.ts';
import { Backlog, type BacklogPorts, type Policy } from './backlog.ts';
import { consumeWithLeftRows } from './left-rows.ts';
import type { PlacedTask } from './turn.ts';

/** The backlogs of one service, by their queues. */
export class ServiceBacklogs {
  readonly #ports: BacklogPorts;
  readonly #all = new Map<string, Backlog>();
  readonly #inheriting = new Set<string>();

  constructor(ports: BacklogPorts) {
    this.#ports = ports;
  }

  /** Gives a queue a backlog. That must happen before the queue is consumed. */
  open(queue: string, policy: Policy = {}): Backlog {
    const backlog = new Backlog(queue, policy, this.#ports);
    this.#all.set(queue, backlog);
    return backlog;
  }

  /** Lets the consumer of a queue without a backlog take the rows of a former one. That must happen before the queue is consumed. */
  inherit(queue: string): void {
    this.#inheriting.add(queue);
  }

  of(queue: string): Backlog | undefined {
    return this.#all.get(queue);
  }

  /** Gives the consumers of the work queue the rows of their backlogs too. A backlog sees personal values only sealed. */
  deliverInTurn(consume: Tasks['consume']): Tasks['consume'] {
    return (queue, options, handle) => {
      if (this.#inheriting.has(queue)) return consumeWithLeftRows(this.#ports, consume, { queue, options, handle });
      return this.of(queue)?.consume(consume, options, handle) ?? consume(queue, options, handle);
    };
  }

  /** Puts the commands that have a place straight into their backlog. */
  takePlaced(publish: Tasks['publish']): Tasks['publish'] {
    return (messages: PlacedTask[]) => {
      const backlog = messages[0]?.place && this.of(messages[0].routingKey);
      return backlog ? backlog.add(messages) : publish(messages);
    };
  }
}
