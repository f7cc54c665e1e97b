import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { CreatedPart } from '@tradewind/declaration/part.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Gauge } from 'prom-client';
import { createHistoryRoute } from './history-route.ts';
import { readOverdueMs, startedPeriod } from './progress.ts';

/** Creates what a service with retention serves. The job runs elsewhere, and may not run at all, so the service reports its delay. */
export function createRetention(
  { retention, needs }: DeclaredService,
  store: EventStore | undefined,
  { metrics, clock, random }: ServiceRuntime,
): CreatedPart {
  if (!retention || !needs.store || !store) return {};
  new Gauge({
    name: 'retention_overdue_seconds',
    help: 'How much older than the retention the data is that its job has not looked at.',
    registers: [metrics],
    // The read is not awaited, so that a database which hangs holds up no scrape. The next scrape shows its result.
    collect() {
      readOverdueMs(store, retention, clock.now()).then(
        (ms) => this.set(ms / 1_000),
        () => undefined,
      );
    },
  });
  const notePeriod = async () => {
    const { revision, data } = await startedPeriod.read(store);
    if (data !== retention) await startedPeriod.write(store, revision, retention);
  };
  return {
    routes: [createHistoryRoute(store)],
    start: () => retryOnConflict({ clock, random }, notePeriod).then(() => []),
  };
}
