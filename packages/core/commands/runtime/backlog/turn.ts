import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import type { Delivery, DeliveryOutcome, Task } from '@tradewind/tasks/port.ts';

// This file has what a backlog and the code that handles its commands tell each other.

/**
 * What a command can wait for: its `turn` under the limits, a `retry` after a failed call, the time that its `provider` has
 * asked for, a `server` of its own service, another `call` for it, the `command` that it undoes, an `earlier` command of
 * its stream, or the trials of `suspects`.
 */
export type WaitsFor = 'turn' | 'retry' | 'provider' | 'server' | 'call' | 'command' | 'earlier' | 'suspects';

/** Where a command stands among those of its worker. Only its data can tell, which a backlog sees sealed. */
export interface Place {
  /** Keys take turns. The text is stored only as a digest, since it may be personal data. */
  key: string;
  /** From 1, which starts first, to 5. */
  priority: number;
  /** Whether the commands of the key start in the order of their events. */
  inOrder: boolean;
  /** Whether a later command of the key replaces this one while it waits. */
  yields: boolean;
}

export const USUAL_PRIORITY = 3;
export const LAST_PRIORITY = 5;

/** Without keys of its own, a worker's tenants take turns. */
export function toUsualPlace({ tenant }: { tenant?: string | undefined }): Place {
  return { key: String(tenant ?? ''), priority: USUAL_PRIORITY, inOrder: false, yields: false };
}

/** What a backlog allows one delivery. */
export interface Turn {
  /**
   * A command may be called if it comes `direct` from its queue, or if its row is `claimed`. With `none`, it must get a row.
   * The others are rows that were sent ahead, since they may need no call: to `recheck` their receipt, or as `replaced`.
   */
  readonly type: 'direct' | 'claimed' | 'none' | 'recheck' | 'replaced';
  /** Whether nothing shows that the command was tried before. */
  readonly isFirst: boolean;
  /** The waits that began before this time are over. */
  readonly liftedAt?: number | undefined;
  /** Set if the command has failed, and later ones wait for it. Its age then makes no dead letter of it. */
  readonly holdsOthers?: boolean | undefined;
  /** How long the command has waited for a predecessor that has no row. */
  readonly waitedForEarlierMs?: number | undefined;
  /** The handler sets this once it has read the command. */
  place?: Place | undefined;
  /** The handler sets this once the command's predecessor has ended. */
  isNextOfStream?: boolean | undefined;
  /** A number that is higher than that of each earlier claim of the worker, if each of its calls has a row. */
  readonly fencingToken?: number | undefined;
  /** The handler sets this if it ends before its call, as at a stop. It resolves when that call has returned. */
  runsOn?: Promise<void> | undefined;
  /** Whether the command's row is certainly still this process's. */
  hasLease(): boolean;
  /** Says that the call begins now. @param onLost is called if the command's row is lost with this process's lease */
  begin(onLost?: () => void): void;
}

/** Whether a call may begin now. A lease can end at any `await`, so this is asked again just before the call. */
export function mayCall(turn: Turn): boolean {
  return turn.type === 'direct' || (turn.type === 'claimed' && turn.hasLease());
}

/** A delivery has a turn if its queue has a backlog. */
export type TurnDelivery = Delivery & { turn?: Turn };

/** A task with a place goes straight into the backlog of its queue, which must be one of the sender's own. */
export type PlacedTask = Task & { place?: Place };

export type Retry = Extract<DeliveryOutcome, { type: 'retry' }> & {
  waitsFor?: WaitsFor;
  /** Who waits besides the command. */
  holds?: 'key' | 'worker' | undefined;
  /** How long those wait. Default: `delayMs`. */
  holdsMs?: number;
};

/** Returns the error by which a command that was not tried waits. */
export function waitFor(waitsFor: WaitsFor, delayMs = 0): OutcomeError {
  const reason = `the command waits for: ${waitsFor}`;
  const outcome: Retry = { type: 'retry', reason, delayMs, uncounted: true, postponed: true, waitsFor };
  return new OutcomeError(outcome);
}
