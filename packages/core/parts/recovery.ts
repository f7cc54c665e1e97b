import type { LevelAmounts, RecoveredBatch } from '@tradewind/event-store/port.ts';
import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** The hooks by which a part takes part in a recovery from the log. The part is created for it, but not started. */
export interface PartRecovery {
  /**
   * Returns what an event's original commit wrote besides events, such as inbox rows and timers. It is called for every
   * event that the recovery copies from the log into the store, also those of other parts, and perhaps more than once,
   * so it must do no I/O.
   */
  implied?(event: Envelope, cause: EventCause): Implied;
  /**
   * Called with a saga's command that has no answer: the service may have handled it in a commit that was lost.
   * @returns whether the command may have had an external effect that the part did not know of.
   */
  doubt?(command: DoubtfulCommand): Promise<boolean>;
  /**
   * Compares the part's data that is not in the log, such as its own tables, with the events. It runs once the
   * stores are up to date. Unless the recovery compares everything, it is left out for a service that is known not to
   * have been restored, and may run beside the service's processes.
   */
  review?(review: Review): Promise<void>;
}

export interface EventCause {
  /** The id of the message that caused the event; absent if the event has the idempotency key of an HTTP request. */
  commandId?: string;
  /** The wire type of that message without the version, if it is the command of a saga's step. */
  commandType?: string;
  /** For a compensation, the command that it undoes: its id, and its wire type without the version. */
  undoes?: { id: string; type: string };
}

/** The writes that commit with a recovered event. Tasks are sent again, so their receivers must deduplicate them. */
export interface Implied extends Partial<Pick<RecoveredBatch, 'inbox' | 'timers' | 'tasks'>> {
  levels?: ImpliedLevel[];
  /** Names those who wrote rows in that commit which cannot be brought back. The recovery reports them as losses. */
  lostWrites?: string[];
}

/** One change of a level: the amounts to add or take, and its new data. It raises the level's revision by one. */
export interface ImpliedLevel extends Partial<LevelAmounts> {
  name: string;
  /** Computes the level's new data from its previous data, which is undefined if this change creates the level. */
  data?(before: unknown): unknown;
}

export interface DoubtfulCommand {
  id: string;
  /** The command's wire type without the version. */
  type: string;
  /** The command, unless its data was lost with its saga. */
  message?: WireMessage | undefined;
}

export interface Review {
  /** Whether the part must only report, and write nothing. */
  readonly dryRun: boolean;
  /** A time in epoch milliseconds. Running services may still be handling events with a later timestamp. */
  readonly settledBefore: number;
  /**
   * From when on data may be lost, in epoch milliseconds: the time of the service's backup, or a day ago if that is not
   * known. It is absent if the recovery compares everything.
   */
  readonly since?: number | undefined;
  /**
   * Yields the stored events of a service, oldest first, in pages. It throws once the recovery is interrupted.
   * @param since skips most events before this time, without reading them.
   */
  events(service: string, since?: number): AsyncIterable<Envelope[]>;
  /** Whether `use` gives the real adapter of one of the service's ports. Otherwise it gives a simulated one. */
  isOpen(port: object): boolean;
  /**
   * Reports how many lost items the part has recreated, or would recreate in a dry run.
   * @param what a plural noun, such as `notifications`.
   */
  rebuilt(what: string, count: number): void;
  /** Reports something that a person must settle. `detail` is a sentence without personal data. */
  disagrees(subject: string, detail: string): void;
}
