import { MemoryIdentity } from '@tradewind/event-store/memory/continuity.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import type { Disaster } from '../plan/faults.ts';
import { mentions } from './mentions.ts';

/** A commit that stored the response to a request under its idempotency key. */
export interface KeyedCommit {
  service: string;
  scope: string;
  key: string;
  eventIds: string[];
}

/** Records the data that the scenario `restores` has removed, so that the recovery can be judged against it. */
export class RestoreRecord {
  /** The disasters so far. A run with retention adds one that its plan does not have. */
  readonly struck: Disaster[] = [];
  /** The events that restores have taken out of the stores. */
  readonly removed: { service: string; event: Envelope; wasPublished: boolean }[] = [];
  /** The services whose stores lack events of the log, until a recovery has ended. */
  readonly behind = new Set<string>();
  /** Whether the log has lost its records, and is not filled again yet. A view may then miss events. */
  isLogLost = false;
  /** The visits that a view has answered in that time, when they asked for their own writes. */
  readonly readersOfLostLog = new Set<string>();
  readonly keyedCommits: KeyedCommit[] = [];
  /** The commits that stored events together with an inbox row. `message` is the key of that row. */
  readonly handlingCommits: { service: string; message: string; eventIds: string[] }[] = [];
  /** When each event was committed, in epoch milliseconds, by its id. That is later than the event's own time. */
  readonly committedAt = new Map<string, number>();
  /** The reports of the recoveries that came to their end. */
  readonly reports: SystemReport[] = [];
  /** How often a recovery was begun. */
  recoveries = 0;
  /** The number of disasters that have begun, and are not recovered yet. */
  open = 0;
  /** Resolves when the recovery from the latest restore or lost log has ended. The next such fault waits for it. */
  lastRecovery: Promise<void> = Promise.resolve();
  readonly #identities = new Map<string, MemoryIdentity>();

  /** The statistics of the run, keyed by what they count. */
  get counts(): Record<string, number> {
    const done = this.reports.filter(({ dryRun }) => !dryRun);
    return {
      'events recovered': this.removed.length - this.vanished.length,
      'events lost': this.vanished.length,
      'lost sagas compensated': done.reduce((sum, { counts }) => sum + counts.compensated, 0),
    };
  }

  identityOf(service: string): MemoryIdentity {
    const identity = this.#identities.get(service) ?? new MemoryIdentity();
    this.#identities.set(service, identity);
    return identity;
  }

  /** Notes that a visit has got its answer for a path. */
  noteAnswer(who: string | undefined, path: string): void {
    if (this.isLogLost && who !== undefined && /[?&]after=/.test(path)) this.readersOfLostLog.add(who);
  }

  /** Whether a text names a saga or aggregate that has lost an event for good. */
  concernsVanished(text: string): boolean {
    return this.vanished.some(({ event }) => mentions(text, event.correlationid) || mentions(text, event.partitionkey));
  }

  /** The events that are lost for good: a restore removed them before they were published. */
  get vanished(): { service: string; event: Envelope }[] {
    return this.removed.filter(({ wasPublished }) => !wasPublished);
  }
}
