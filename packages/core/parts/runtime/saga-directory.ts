import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';

/** What a saga knows of a command that it has sent. */
export interface SentCommand {
  saga: { name: string; id: string; hasEnded: boolean };
  /**
   * Whether the service has answered the command's step. A step that an operator has ended does not count: until the receipt
   * has that, a redrive would run the command.
   */
  isAnswered: boolean;
}

/** What a saga may ask a participant's store: whether an answer waits to be published, and whether a command waits for its call. */
export type NearStore = Pick<Outbox, 'backlog'> & Pick<Backlogs, 'sizeOfBacklogWith'>;

type Finder = (commandId: string) => Promise<SentCommand | undefined>;

/** Lets the services of one process ask its sagas about their commands. Services that run apart have no directory. */
export class SagaDirectory {
  /** The stores by service. */
  readonly stores = new Map<string, NearStore>();
  readonly #finders: Finder[] = [];

  add(finder: Finder): void {
    this.#finders.push(finder);
  }

  async find(commandId: string): Promise<SentCommand | undefined> {
    return (await Promise.all(this.#finders.map((find) => find(commandId)))).find(Boolean);
  }
}
