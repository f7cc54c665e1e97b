import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { CodeHistory, DeclaredCode } from '../../parts/code/history.ts';
import type { StoredPositions } from '../../parts/part.ts';
import type { Folds } from '../../retention/expires-with.ts';
import type { Expiries } from '../../retention/history.ts';
import type { CheckTenants } from '../consumer/deleted-tenants.ts';
import type { ViewMetrics } from '../metrics.ts';
import type { Arrivals } from '../reading/arrivals.ts';
import type { RebuildRequest, RebuildState } from '../rebuild/state.ts';
import type { Position } from '../store/port.ts';
import type { Gap } from './gap.ts';
import type { Unread } from './positions.ts';

/** What the declarations of a view and of a projection have in common. */
export interface DeclaredReadModel {
  readonly kind: 'view' | 'projection';
  readonly name: string;
  readonly storedAs?: string;
  readonly version: number;
  /** Its stack has the line that declares the read model. */
  readonly declaredAt: Error;
  readonly folds?: Folds | undefined;
}

/** A view or a projection in one process, without its writer. */
export interface ReadModel {
  declared: DeclaredReadModel;
  service: string;
  topics: readonly string[];
  log: Log;
  runtime: ServiceRuntime;
  /** The parking lot, with the name of the read model's consumer group. */
  parking: Parking;
  /** Wakes the reads that wait for a write. */
  arrivals: Arrivals;
  viewMetrics: ViewMetrics;
  checkTenants: CheckTenants | undefined;
  expiries: Expiries | undefined;
  /** Set by `tradewind start`, which builds a changed read model again. Any other start refuses it. */
  rebuildsChanged: boolean | undefined;
}

/** Writes the rows of a read model. A view's writer swaps generations, and a projection's refills its tables under a lock. */
export interface ReadModelWriter {
  readonly positions: StoredPositions;
  load(): Promise<StoredReadModel>;
  /** Begins to follow the log, and to carry out the rebuilds that are requested. */
  start(stored: { isBuilt: boolean }): Promise<Stoppable>;
  /** Stores a request for a rebuild, which any process may then carry out. */
  requestRebuild(request: RebuildRequest): Promise<RebuildState>;
}

/** What a writer has stored, as it was read at one instant. */
export interface StoredReadModel {
  /** Undefined if no stored rows would be continued by this version. */
  code: StoredCode | undefined;
  /** Undefined until the rows are built. */
  build: FinishedBuild | undefined;
  /** Whether reads get rows. A view that is not built serves those of another version. */
  isReadable: boolean;
  rebuild: RebuildState;
  /** Returns an error for the report of the rebuild, if the writer knows one that it does not store. */
  findRebuildError?(): Promise<RebuildState['error']>;
  /** Says why the rows of this version are not served yet. It is undefined if they are. */
  findUnfinished(): Promise<Gap | undefined>;
  /** Lists the records of the log that the served rows have yet to take. */
  listUnread(): Promise<Unread[]>;
  listGenerations(countUpTo?: number): Promise<GenerationSummary[]>;
}

/** The code that has written the stored rows. */
export interface StoredCode {
  history: CodeHistory | undefined;
  /** Describes the stored indexes if the declaration has others. No revision can excuse that. */
  otherIndexes?: string | undefined;
  /** Collects the code of this process. */
  declared(): DeclaredCode;
  /** Replaces the history in one atomic step. `to` may be called several times. */
  changeHistory(to: (is: CodeHistory | undefined) => CodeHistory): Promise<unknown>;
  /** Whether a rebuild would lack rows that are stored now. */
  wouldLoseRows(): Promise<boolean>;
  /** Gives the rows up, so that they are built again. */
  discardRows(): Promise<unknown>;
}

/** The build that has made the rows which are served. */
export interface FinishedBuild {
  /** Whether events had gone before the build could read them; undefined if the build has no note of that. */
  lacksEvents: boolean | undefined;
  /** For a build without a note: false if it is known to be whole for another reason. */
  mayLackEvents: boolean;
  positions(): Promise<Position[]>;
  noteLack(lacksEvents: boolean): Promise<unknown>;
}

export interface GenerationSummary {
  version: number;
  name: 'live' | 'candidate' | 'retired';
  rows: number;
  records: number;
}
