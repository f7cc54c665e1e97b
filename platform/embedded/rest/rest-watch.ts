import { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Log } from '@tradewind/log/port.ts';

/** The system rests after this long without work. */
export const QUIET_MS = 1_000;
/** During a rest, the databases are asked for work this often. */
export const RESTING_LOOK_MS = 2_000;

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
  const stopping = new AbortController();
  const looks = [...conditions].map(([url, own]) => ({
    pool: new PostgresPool({ url, connections: 1, settings: SETTINGS, queryTimeoutMs: 5_000 }),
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
  const look = async () => {
    // A database that does not answer is reported by the services, so they must not rest then.
    if (await hasWork().catch(() => true)) rest.stir();
    else rest.beginAfter(QUIET_MS);
  };
  const run = async () => {
    while (!stopping.signal.aborted) {
      if (rest.quietMs >= QUIET_MS) await look();
      await clock.sleep(rest.isResting ? RESTING_LOOK_MS : QUIET_MS, stopping.signal);
    }
  };
  const running = run();
  return {
    async stop() {
      stopping.abort();
      await running;
      rest.stir();
      await Promise.all(looks.map(({ pool }) => pool.close()));
    },
  };
}
