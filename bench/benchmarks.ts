import type { Benchmark } from './benchmark.ts';
import { draining } from './backlog/drain.ts';
import { breaker } from './balancing/breaker.ts';
import { fullLoad } from './balancing/full-load.ts';
import { hung } from './balancing/hung.ts';
import { killed } from './balancing/killed.ts';
import { malformed } from './balancing/malformed.ts';
import { overload } from './balancing/overload.ts';
import { pair } from './balancing/pair.ts';
import { policies } from './balancing/policies.ts';
import { broken } from './balancing/broken.ts';
import { slow } from './balancing/slow.ts';
import { storm } from './balancing/storm.ts';
import { throughput } from './balancing/throughput.ts';
import { brokers } from './brokers.ts';
import { eventStore } from './event-store.ts';
import { exporting } from './export/export.ts';
import { hotelHistory } from './hotel/history.ts';
import { hotel } from './hotel/hotel.ts';
import { hotelQuiet } from './hotel/quiet.ts';
import { hotelServices } from './hotel/services.ts';
import { hotelSlowFlushes } from './hotel/slow-flushes.ts';
import { hotelUpgrade } from './hotel/upgrade.ts';
import { importing } from './import/import.ts';
import { observability } from './observability.ts';
import { installed } from './package/package.ts';
import { idle } from './scaling/idle.ts';
import { many } from './scaling/many.ts';
import { reaction } from './scaling/reaction.ts';
import { cycles } from './scaling/whole-cycles.ts';
import { shopCost } from './shop/cost.ts';
import { cost } from './topologies/cost.ts';
import { errors } from './topologies/errors.ts';
import { viewQueries } from './views/queries.ts';

/** All benchmarks, by the name that `ONLY=` takes. */
export const benchmarks: Record<string, Benchmark> = {
  'backlog/drain': draining,
  'balancing/breaker': breaker,
  'balancing/full-load': fullLoad,
  'balancing/hung': hung,
  'balancing/killed': killed,
  'balancing/malformed': malformed,
  'balancing/overload': overload,
  'balancing/pair': pair,
  'balancing/policies': policies,
  'balancing/slow': slow,
  'balancing/broken': broken,
  'balancing/storm': storm,
  'balancing/throughput': throughput,
  brokers,
  'event-store': eventStore,
  export: exporting,
  hotel,
  'hotel/history': hotelHistory,
  'hotel/quiet': hotelQuiet,
  'hotel/services': hotelServices,
  'hotel/slow-flushes': hotelSlowFlushes,
  'hotel/upgrade': hotelUpgrade,
  import: importing,
  observability,
  package: installed,
  'scaling/cycles': cycles,
  'scaling/idle': idle,
  'scaling/many': many,
  'scaling/reaction': reaction,
  shop: shopCost,
  'topologies/cost': cost,
  'topologies/errors': errors,
  views: viewQueries,
};
