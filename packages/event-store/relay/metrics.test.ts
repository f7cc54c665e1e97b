import { expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { Outbox } from '../outbox.ts';
import { relayMetrics } from './metrics.ts';

test("the outbox's gauges are absent while its database hangs, and another gauge says so", async () => {
  const metrics = new Registry();
  let isAway = false;
  const backlog = () => (isAway ? new Promise(() => undefined) : Promise.resolve({ rows: 3, oldestMs: 2_000 }));
  relayMetrics({
    metrics,
    clock: new VirtualClock(),
    outbox: { backlog } as Partial<Outbox> as Outbox,
    leads: () => true,
  });
  const before = await metrics.metrics();
  expect(before).toContain('outbox_oldest_seconds{lane="log"} 2');
  expect(before).toContain('metrics_source_readable{source="outbox"} 1');
  isAway = true;
  const during = await metrics.metrics();
  expect(during).not.toMatch(/^outbox_(rows|oldest_seconds)\{/m);
  expect(during).toContain('metrics_source_readable{source="outbox"} 0');
});
