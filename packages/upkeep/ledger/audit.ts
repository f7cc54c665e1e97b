import type { System, SystemInvariant } from '@tradewind/core/systems/system.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { Breaches } from './breaches.ts';
import type { CheckResult, InvariantResult } from './check-result.ts';
import type { LedgerExpiry } from './expiry.ts';
import type { SagaProgress } from './saga-progress.ts';
import type { LedgerSources, StoreRow } from './sources.ts';
import type { KeptTable, StateTable } from './tables.ts';

/** One or more hand-written invariants, for checks that the per-key fold of `invariant()` cannot express. */
export interface Audit extends SystemInvariant, AuditDefinition<readonly Contract[], Named> {
  readonly kind: 'audit';
  /**
   * Source text that identifies this version of the audit. If it changes, the next check ignores its saved state and
   * reads everything. Default: the source text of the function `begin`.
   */
  readonly text?: string;
}

interface AuditDefinition<From extends readonly Contract[], Event> {
  /** The services whose stores and topics the audit reads. An external service shows only events and records. */
  readonly from: From;
  /** A service of `from` whose store must be read before the others. */
  readonly first?: From[number];
  /** The name prefixes of the levels that the audit reads. */
  readonly levels?: readonly string[];
  /**
   * Whether the audit can continue from an earlier check. It is then shown each event and record only once, and must
   * store whatever it needs later in `context.keep`. If any audit is not resumable, every check reads all data.
   */
  readonly resumable?: boolean;
  /** Creates the audit's state, once for each check. */
  begin(context: AuditContext): AuditRun<Event>;
}

export interface AuditContext extends Omit<LedgerSources, 'store' | 'stamps'> {
  readonly system: System;
  /** Set if the system has `retention`. An audit must not judge what has expired. */
  readonly expiry?: LedgerExpiry | undefined;
  /** Creates a table for states. Only states in tables can be spilled to disk. */
  table<State>(): StateTable<State>;
  /** Opens a table that is saved for the next check to continue from. Its name must be unique in the audit. */
  keep<State>(name: string): KeptTable<State>;
  /** Creates a list of breaches that can be spilled to disk. */
  breaches(): Breaches;
  /**
   * If this check continues an earlier one: a time in epoch milliseconds, such that the earlier check could read all
   * data with an earlier timestamp. Undefined in a full check.
   */
  readonly continuedSince: number | undefined;
  /** Whether something with this timestamp (epoch ms) was certainly committed before the check began to read. */
  predatesCheck(at: number): boolean;
  /**
   * Returns the progress of the sagas with this id; undefined if there are none. `ended` means that they had ended
   * before any store was read, so that every store shows all their effects. Call it only in `findings`.
   */
  sagaProgress(id: string): SagaProgress | undefined;
  /**
   * Whether the external ones among these services have published all that follows from an event of this time (epoch
   * ms). Call it only in `findings`, for something that looks like a breach: the report gives the reason for each `false`.
   */
  haveCaughtUp(services: readonly string[], at: number): boolean;
  /** Lists the ids whose sagas have not ended, or whose reactions are under way. Call it only in `findings`. */
  unsettledSagas(): Iterable<[id: string, progress: SagaProgress]>;
}

export interface AuditRun<Event = Named> {
  /**
   * Handlers for the data, called in this order: the ids that clients were told are accepted, a snapshot of each store,
   * the log.
   */
  on?: Handlers<Event>;
  /**
   * Returns the audit's findings, once, after the log was read. Data further downstream, such as a read model, is read
   * here.
   */
  findings(): Finding[] | Promise<Finding[]>;
  /** Called after `findings`. `lines` replace the summary of the report, and `fields` are added to its JSON. */
  summarize?(result: CheckResult): { lines: string[]; fields?: object };
}

/** One item that the ledger has read. `event` is absent if the service's contract does not list its type. */
export type Observation<Event = Named> = { service: string } & (
  | Exclude<StoreRow, { type: 'event' }>
  | (Extract<StoreRow, { type: 'event' }> & { event: Event | undefined })
  | { type: 'record'; record: LogRecord; event: Event | undefined }
);

export type Handlers<Event = Named> = {
  [Type in Observation['type']]?: (seen: Extract<Observation<Event>, { type: Type }>) => void;
} & {
  /**
   * Called with each id that a client was told is accepted. If an audit has this handler, the ledger leaves the
   * checking of these ids to that audit.
   */
  acknowledged?: (id: string) => void;
};

/** The result of checking one invariant in an audit. */
export interface Finding extends Omit<InvariantResult, 'holds' | 'breaches'> {
  breaches: Breaches;
}

/** The union of all events of the given contracts. */
export type EventFrom<C extends Contract> = C extends Contract ? EventIn<C> : never;

const OPTIONS: KnownOptions<AuditDefinition<[], never>> = {
  from: 'plain',
  first: 'plain',
  levels: 'plain',
  resumable: 'plain',
  begin: 'plain',
};

/** Declares invariants that are written by hand. @throws CodedError `declaration-invalid` */
export function audit<const From extends readonly Contract[]>(
  definition: AuditDefinition<From, EventFrom<From[number]>>,
): Audit {
  const { from, begin } = definition;
  if (!Array.isArray(from) || from.some((each: Contract) => typeof each?.service !== 'string'))
    refuseDeclaration('an audit needs `from`, a list of contracts');
  if (typeof begin !== 'function') refuseDeclaration('an audit needs a function `begin`');
  const warnings = reviewOptions('an audit', definition, OPTIONS);
  return { ...definition, kind: 'audit', warnings, begin: begin as Audit['begin'] };
}
