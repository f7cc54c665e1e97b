import type { LevelAmounts, RecoveredBatch } from '@tradewind/event-store/port.ts';
import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** The hooks by which a part takes part in a recovery from the log. The part is created for it, but not started. */
export interface PartRecovery {
  /**
   * Says what the commit of one of the service's events wrote besides events. It is asked about every event that is taken
   * back, also those of other parts, and perhaps more than once, so it must do no I/O.
   */
  implied?(event: Envelope, cause: EventCause): Implied;
  /**
   * Learns of a saga's command that has no answer: the service may have handled it, and lost the commit.
   * @returns whether the command may have had an effect outside that the part did not know of.
   */
  doubt?(command: DoubtfulCommand): Promise<boolean>;
  /** Compares data that the log lacks with the events, once all stores are up to date. It runs in every recovery. */
  review?(review: Review): Promise<void>;
}

export interface EventCause {
  /** The id of the message that caused the event; absent if its idempotency key shows that a request did. */
  commandId?: string;
  /** For a compensation, the command that it undoes: its id, and its wire type without the version. */
  undoes?: { id: string; type: string };
}

/** What commits together with a recovered event. Tasks are sent again, so their receivers must recognise them. */
export interface Implied extends Partial<Pick<RecoveredBatch, 'inbox' | 'timers' | 'tasks'>> {
  levels?: ImpliedLevel[];
}

/** One change of a level: the amounts to add or take, and its new data. It raises the level's revision by one. */
export interface ImpliedLevel extends Partial<LevelAmounts> {
  name: string;
  /** Returns the level's data from what it was; that is undefined for a level which this change creates. */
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
  /** Services may still be at work on events after this time, in epoch milliseconds. */
  readonly settledBefore: number;
  /** Yields the stored events of a service, oldest first, in pages. It throws once the recovery is interrupted. */
  events(service: string): AsyncIterable<Envelope[]>;
  /** Whether `use` gives the real adapter of one of the service's ports. Otherwise it gives a simulated one. */
  isOpen(port: object): boolean;
  /**
   * Reports what the part has made again, or would.
   * @param what a plural noun, such as `notifications`.
   */
  rebuilt(what: string, count: number): void;
  /** Reports something that a person must settle. `detail` is a sentence without personal data. */
  disagrees(subject: string, detail: string): void;
}
