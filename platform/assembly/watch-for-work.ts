import { toWorkQuestion, type PendingWork, type WorkQuestion } from '@tradewind/chassis/postgres/pending-work.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';

const SETTINGS = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off', jit: 'off' };

/** Asks a database whether it has work, by one statement. */
export interface Lookout {
  hasWork(question: WorkQuestion): Promise<boolean>;
  close?(): Promise<void>;
}

/**
 * Lets the polls of a process rest while none of its adapters has work.
 * @param shared asks for all adapters, if they are on one database. By default each database gets a connection.
 */
export function watchForWork(rest: Rest, sources: PendingWork[], shared?: Lookout): Stoppable {
  const databases = [...Map.groupBy(sources, ({ url }) => (shared ? '' : url))];
  const looks = databases.map(([url, own]) => ({ own, lookout: shared ?? openLookout(url) }));
  const isAny = async (answers: Promise<boolean>[]) => (await Promise.all(answers)).includes(true);
  const watching = rest.watch(
    async () =>
      (await isAny(looks.map(({ own, lookout }) => lookout.hasWork(toWorkQuestion(own, rest.clock.now()))))) ||
      (!rest.isResting && isAny(sources.flatMap((each) => each.hasWorkElsewhere?.() ?? []))),
  );
  return {
    async stop() {
      await watching.stop();
      await Promise.all(looks.map(async ({ lookout }) => lookout.close?.()));
    },
  };
}

function openLookout(url: string): Lookout {
  const pool = new StandardPool({ url, connections: 1, settings: SETTINGS, queryTimeoutMs: 5_000 });
  return {
    hasWork: async ({ condition, values }) =>
      (await pool.query({ name: 'look', text: `select where ${condition}`, values })).rows.length > 0,
    close: () => pool.close(),
  };
}
