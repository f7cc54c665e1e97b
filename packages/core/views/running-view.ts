import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { DeclaredCode } from '../parts/code/history.ts';
import type { Expiries } from '../retention/history.ts';
import type { Staleness } from './consumer/staleness.ts';
import type { WriterParts } from './consumer/writer.ts';
import type { View } from './declared-view.ts';
import type { Arrivals } from './reading/arrivals.ts';
import type { Catalogues } from './rebuild/catalogues.ts';
import type { ViewStore } from './store/port.ts';

/** The state of a view in one process, shared by its consumer and its rebuilds. */
export interface RunningView extends WriterParts {
  /** Called after each commit of a generation that is being built. */
  onRebuilt(folded: { count: number }): void;
  view: Pick<
    View,
    'kind' | 'revision' | 'declaredAt' | 'name' | 'storedAs' | 'version' | 'by' | 'indexes' | 'columns' | 'fold' | 'row'
  >;
  service: string;
  code: DeclaredCode;
  /** The consumer group of the hand-written read model that the view replaces. */
  replacedGroup?: string | undefined;
  /** The tenant that owns the rows without a tenant. */
  firstTenant?: string | undefined;
  store: ViewStore;
  catalogues: Catalogues;
  log: Log;
  expiries?: Expiries | undefined;
  /** The view's parking lot, with the name of its consumer group. */
  parking: Parking;
  staleness: Staleness;
  arrivals: Arrivals;
  runtime: ServiceRuntime;
}

/** Most records folded in one commit. */
export const BATCH_SIZE = 500;
