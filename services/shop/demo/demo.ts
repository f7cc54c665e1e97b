import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { progressBar, createProgress, type Screen } from '@tradewind/client/progress.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { countSettledOrders } from './count-settled-orders.ts';
import { fetchOutcomes } from './outcomes.ts';
import { play, type PlayStatistics } from './play.ts';
import { processTreeMemory } from './process-tree-memory.ts';
import { registerWorkload } from './register.ts';
import type { DemoReport } from './report.ts';
import { createWorkload, type Workload } from './workload.ts';

const PRODUCTS = 1_000;
const CUSTOMERS = 500;
const WINDOW = 80;
/** At its own pace, the workload has 139 orders a second. At this speed, only the platform limits the demo. */
const SPEED = 20;
const SETTLE_WITHIN_MS = 120_000;
/** How long the ledger may take to settle, since read models can be a moment behind the sagas. */
const LEDGER_SETTLES_WITHIN_MS = 60_000;

export interface DemoOptions {
  platform: Platform;
  orders: number;
  seed: number;
  say(line: string): void;
  /** The stream on which the demo shows its progress. */
  screen: Screen;
  /** Whether the services are this process and its children, so that their memory can be measured. */
  measuresMemory: boolean;
}

/**
 * Plays the workload against a running platform.
 * @returns its outcomes, and the ledger's verdict.
 */
export async function playDemo({
  platform,
  orders,
  seed,
  say,
  screen,
  measuresMemory,
}: DemoOptions): Promise<DemoReport> {
  const client = new RetryingClient({
    origin: () => platform.origin,
    token: cacheToken(() => platform.token({ operator: 'demo' })),
    retryWindowMs: 60_000,
  });
  const run = Date.now().toString(36);
  const since = new Date().toISOString();
  const plan = createWorkload(seed, { products: PRODUCTS, customers: CUSTOMERS, orders });
  say(
    `Playing ${orders.toLocaleString('en')} orders of ${CUSTOMERS} customers over ${PRODUCTS.toLocaleString('en')} products (SEED=${seed})`,
  );
  try {
    const registering = createProgress(screen);
    await registerWorkload(client, plan, run, (done, of) => registering.show(`registering  ${progressBar(done, of)}`));
    registering.end();
    const begun = Date.now();
    const { played, acknowledged } = await playWorkload({ client, run, plan, orders, screen });
    const memory = measuresMemory ? processTreeMemory() : undefined;
    const seconds = (Date.now() - begun) / 1000;
    const verdict = await waitUntilSettled(() => platform.checkLedger(() => acknowledged), {
      clock,
      waitMs: LEDGER_SETTLES_WITHIN_MS,
    });
    const { brokers } = await platform.status();
    return {
      run,
      outcomes: await fetchOutcomes(client, run, since),
      played,
      verdict,
      brokers,
      seconds,
      ...(memory && { memory }),
    };
  } finally {
    await client.close();
  }
}

interface Load {
  client: RetryingClient;
  run: string;
  plan: Workload;
  orders: number;
  screen: Screen;
}

/** Resolves when all that was placed is settled, or nothing has moved for too long. */
async function playWorkload({
  client,
  run,
  plan,
  orders,
  screen,
}: Load): Promise<{ played: PlayStatistics; acknowledged: Set<string> }> {
  const acknowledged = new Set<string>();
  const before = await countSettledOrders(client);
  const settled = async () => (await countSettledOrders(client)) - before;
  const shown = createProgress(screen);
  const show = ({ placed, settled: done }: { placed: number; settled: number }) =>
    shown.show(`settled      ${progressBar(done, orders)}   placed ${placed.toLocaleString('en')}`);
  const played = await play(plan.steps(), {
    client,
    run,
    window: WINDOW,
    speed: SPEED,
    settled,
    acknowledged: (id) => acknowledged.add(id),
    progress: show,
  });
  for (const until = Date.now() + SETTLE_WITHIN_MS; Date.now() < until; await sleep(100)) {
    const done = await settled();
    show({ placed: played.acknowledged, settled: done });
    if (done >= played.acknowledged) break;
  }
  shown.end();
  return { played, acknowledged };
}
