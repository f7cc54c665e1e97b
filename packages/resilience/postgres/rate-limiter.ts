import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { RateLimiterPostgres, RateLimiterRes } from 'rate-limiter-flexible';
import { CircuitBreaker, type BreakerState } from '../circuit-breaker.ts';
import { compose } from '../policy.ts';
import type { SharedRateLimit } from '../rate-limiter.ts';
import { Timeout } from '../timeout.ts';
import type { Rate, RateLimit } from '../token-buckets.ts';

export interface PostgresRateLimitOptions {
  url: string;
  rate: Rate;
  clock: Clock;
  /** Table with the counts; created when it is missing. Default `rate_limits`. */
  table?: string;
  /** The most connections to the database. Default 4. */
  connections?: number;
  /** The query timeout in ms. It is short, since a request waits for the query. Default 100. */
  timeoutMs?: number;
  /** Called when the breaker around the database changes. While it is not `closed`, the database is not asked. */
  onChange?(state: BreakerState): void;
  watch?: WatchConnections;
}

/**
 * Opens a rate limit that all processes on a database share, using rate-limiter-flexible. It counts in fixed windows,
 * so at a window's border twice the burst may pass. It opens even while the database is down.
 */
export function openPostgresRateLimit(options: PostgresRateLimitOptions): SharedRateLimit & { close(): Promise<void> } {
  const { url, rate, clock, table = 'rate_limits', connections = 4, timeoutMs = 100, onChange } = options;
  const pool = new StandardPool({
    url,
    connections,
    queryTimeoutMs: 1_000,
    connectTimeoutMs: 1_000,
    settings: { synchronous_commit: 'off' },
    watch: options.watch,
  });
  const policy = compose(
    new CircuitBreaker({
      clock,
      minCalls: 3,
      openMs: 1_000,
      maxOpenMs: 5_000,
      probes: 1,
      ...(onChange && { onChange }),
    }),
    new Timeout({ clock, ms: timeoutMs }),
  );
  let limiter: Promise<RateLimiterPostgres> | undefined;
  const open = (): Promise<RateLimiterPostgres> => {
    limiter ??= openLimiter(pool, rate, table).catch((error: unknown) => {
      limiter = undefined;
      throw error;
    });
    return limiter;
  };
  const take = async (caller: string): Promise<RateLimit> => {
    try {
      return await consume(await open(), caller);
    } catch (error) {
      if (isTableMissing(error)) limiter = undefined; // The next call creates the table again.
      throw error;
    }
  };
  return {
    take: (caller) => policy.run(() => take(caller), { deadline: Infinity }),
    close: () => pool.close(),
  };
}

function openLimiter(pool: StandardPool, { burst, perSecond }: Rate, tableName: string): Promise<RateLimiterPostgres> {
  const duration = Math.ceil(burst / perSecond);
  const points = Math.ceil(duration * perSecond);
  return new Promise((resolve, reject) => {
    const limiter: RateLimiterPostgres = new RateLimiterPostgres(
      {
        storeClient: { query: (statement: { text: string }) => pool.query(statement) },
        storeType: 'pool',
        tableName,
        points,
        duration,
        // A caller that is over the limit costs no query until the window ends.
        inMemoryBlockOnConsumed: points + 1,
      },
      (error?: Error) => (error ? reject(error) : resolve(limiter)),
    );
  });
}

function isTableMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === '42P01';
}

async function consume(limiter: RateLimiterPostgres, caller: string): Promise<RateLimit> {
  const stateOf = ({ remainingPoints, msBeforeNext }: RateLimiterRes) => ({
    limit: limiter.points,
    remaining: remainingPoints,
    resetMs: msBeforeNext,
  });
  try {
    return { status: 'allowed', ...stateOf(await limiter.consume(caller)) };
  } catch (refusal) {
    if (!(refusal instanceof RateLimiterRes)) throw refusal;
    return { status: 'limited', ...stateOf(refusal), retryAfterMs: refusal.msBeforeNext };
  }
}
