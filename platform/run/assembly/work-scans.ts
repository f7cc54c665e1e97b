import { scanDatabase, type FindWork, type FoundWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type { WorkScan } from '@tradewind/chassis/scheduler/work-scan.ts';
import { workSourcesOf } from '@tradewind/host/open-storage.ts';
import type { AmongOthers } from './among-others.ts';
import type { Brokers } from './brokers.ts';
import type { AssembledService } from './open-service.ts';

const SETTINGS = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off', jit: 'off' };

/** Creates a scan for work for each database of a process that has all services. */
export function openWorkScans(
  services: AssembledService[],
  { log, tasks, amongOthers }: Brokers & { amongOthers: AmongOthers | undefined },
  cleanup: AsyncDisposableStack,
): WorkScan[] {
  const stores = services.flatMap(({ pendingWork }) => pendingWork.store?.url ?? []);
  const ofBrokers = [{ work: tasks.pendingWork }, { work: log.pendingWork(stores) }];
  const sourcesOf = ({ declared, pendingWork }: AssembledService) => workSourcesOf(declared.name, pendingWork);
  const own = openConnection(tasks.pendingWork.url, cleanup);
  if (amongOthers) {
    // A scan that waits for a lock must not hold up the hints, so it uses their connection only during a rest.
    const findWork: FindWork = (question) =>
      (amongOthers.replicas.scheduler.isResting ? amongOthers.findWork : own)(question);
    return [scanDatabase([...ofBrokers, ...services.flatMap(sourcesOf)], findWork)];
  }
  const ofServices = services.flatMap((each) => {
    const { store, lot } = each.pendingWork;
    const findWork = store?.findWork ?? (lot && openConnection(lot.url, cleanup));
    return findWork ? scanDatabase(sourcesOf(each), findWork) : [];
  });
  return [scanDatabase(ofBrokers, own), ...ofServices];
}

function openConnection(url: string, cleanup: AsyncDisposableStack): FindWork {
  const pool = new StandardPool({ url, connections: 1, settings: SETTINGS, queryTimeoutMs: 5_000 });
  cleanup.defer(() => pool.close());
  return async ({ found, values }) => {
    const { rows } = await pool.query<{ found: FoundWork[] }>({
      name: 'find-work',
      text: `select ${found} as found`,
      values,
    });
    return rows[0]?.found ?? [];
  };
}
