import type { FoundWork, Lookout } from '@tradewind/chassis/postgres/pending-work.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import { watchForWork, type WatchedDatabase } from '@tradewind/host/watch-for-work.ts';
import type { Closing } from '../os/close-all.ts';
import type { AmongOthers } from './among-others.ts';
import type { openBrokers } from './brokers.ts';
import type { ComposedService } from './compose-services.ts';

const SETTINGS = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off', jit: 'off' };

interface Watched {
  services: ComposedService[];
  brokers: Awaited<ReturnType<typeof openBrokers>>;
  amongOthers: AmongOthers | undefined;
}

/** Lets the parts of all services of a process rest while they have no work. */
export function watchAssembly(rest: Rest, { services, brokers, amongOthers }: Watched, closing: Closing): void {
  const { log, tasks, wakeup } = brokers;
  const stores = services.flatMap(({ pendingWork }) => pendingWork.store?.url ?? []);
  const ofBrokers = [tasks.pendingWork, log.pendingWork(stores)].map((work) => ({ service: '', work }));
  const ofServices = services.flatMap(({ declared, pendingWork: { store, lot } }): WatchedDatabase[] => {
    const sources = [store, lot].flatMap((work) => (work ? { service: declared.name, work } : []));
    const [first] = sources;
    return first ? [{ sources, lookout: store ?? openLookout(first.work.url, closing) }] : [];
  });
  const own = openLookout(tasks.pendingWork.url, closing);
  const all = [{ sources: ofBrokers, lookout: own }, ...ofServices];
  // A look that waits for a lock must not hold up the hints, so it uses their connection only during a rest.
  const shared: Lookout = {
    findWork: (question) => (rest.isResting && amongOthers ? amongOthers : own).findWork(question),
  };
  const databases = amongOthers ? [{ sources: all.flatMap(({ sources }) => sources), lookout: shared }] : all;
  // A process that keeps its leases behaves like the processes of single services, where the other polls never rest.
  const kinds = rest.clock.polling?.keepsLeases ? [] : (['service', 'roster'] as const);
  closing.push(watchForWork(rest, { databases, wakeup, kinds: [...kinds], onWork: () => amongOthers?.stir() }).stop);
}

function openLookout(url: string, closing: Closing): Lookout {
  const pool = new StandardPool({ url, connections: 1, settings: SETTINGS, queryTimeoutMs: 5_000 });
  closing.push(() => pool.close());
  return {
    async findWork({ found, values }) {
      const { rows } = await pool.query<{ found: FoundWork[] }>({
        name: 'find-work',
        text: `select ${found} as found`,
        values,
      });
      return rows[0]?.found ?? [];
    },
  };
}
