import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Log } from '@tradewind/log/port.ts';

const SETTINGS = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off', jit: 'off' };

interface Watched {
  /** The conditions of `toPendingWorkByDatabase`, with the time as `$1`. */
  conditions: Map<string, string[]>;
  log: Pick<Log, 'lag'>;
  groups(): string[];
}

/**
 * Lets the polls of the only process of a system rest while it has no work. Each record of the log comes with a wakeup there,
 * so the groups are asked only before a rest.
 */
export function watchForWork(rest: Rest, { conditions, log, groups }: Watched): Stoppable {
  const looks = [...conditions].map(([url, own]) => ({
    pool: new StandardPool({ url, connections: 1, settings: SETTINGS, queryTimeoutMs: 5_000 }),
    text: `select $1::float8 where ${own.join(' or ')}`,
  }));
  const hasWork = async (): Promise<boolean> => {
    const found = await Promise.all(
      looks.map(({ pool, text }) => pool.query({ name: 'look', text, values: [clock.now()] })),
    );
    if (found.some(({ rows }) => rows.length > 0)) return true;
    const lags = rest.isResting ? [] : await Promise.all(groups().map((group) => log.lag(group)));
    return lags.flat().some(({ committed, next }) => committed < next);
  };
  const watching = rest.watch(hasWork);
  return {
    async stop() {
      await watching.stop();
      await Promise.all(looks.map(({ pool }) => pool.close()));
    },
  };
}
