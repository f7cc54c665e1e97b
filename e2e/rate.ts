import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { fetchOutcomes } from '@tradewind/shop/demo/outcomes.ts';
import { e2eConfig } from './harness/config.ts';
import { highestRate } from './harness/highest-rate.ts';
import { openComposeTestBed, type ComposeTestBed } from './harness/compose-test-bed.ts';
import { FaultExperiment, findProblems } from './harness/experiment.ts';

/**
 * The script of `make e2e-rate`, which finds the highest rate of orders that the compose topology sustains. It exits
 * with 1 if the ledger has a breach or it could not run.
 */
const MEASURE_MS = 15_000;
const WITHIN_MS = 5_000;
/** Allowed growth of orders in flight, as a share of all new orders: it varies by chance. */
const GROWTH = 0.05;
const say = (line: string) => void process.stdout.write(`${line}\n`);

async function keepsUp(testBed: ComposeTestBed, client: RetryingClient, rate: number): Promise<boolean> {
  const since = new Date().toISOString();
  const run = `rate-${rate}-${Date.now().toString(36)}`;
  const experiment = await FaultExperiment.start(testBed, run, { perSecond: rate, warmMs: MEASURE_MS });
  const before = experiment.inFlight;
  await sleep(MEASURE_MS);
  const growth = experiment.inFlight - before;
  const wrong = findProblems(await experiment.end());
  if (wrong.length > 0) throw new Error(wrong.join('\n'));
  const {
    latency: { p99 },
    perSecond,
  } = await fetchOutcomes(client, run, since);
  const holds = p99 <= WITHIN_MS && growth <= rate * (MEASURE_MS / 1_000) * GROWTH;
  say(
    `${rate} orders/s: settled ${perSecond.toFixed(0)}/s, placed → settled p99 ${Math.round(p99)} ms, in flight ${growth >= 0 ? '+' : ''}${growth} in ${MEASURE_MS / 1_000} s: ${holds ? 'kept up' : 'too much'}`,
  );
  return holds;
}

try {
  const { load } = e2eConfig(process.env);
  const testBed = await openComposeTestBed('rate');
  const client = new RetryingClient({
    origin: () => testBed.platform.origin,
    token: testBed.token,
    retryWindowMs: 60_000,
  });
  try {
    const found = await highestRate(load, (rate) => keepsUp(testBed, client, rate));
    say(
      found > 0
        ? `The platform keeps up with ${found} orders/s.`
        : 'The platform does not keep up with one order a second.',
    );
  } finally {
    await client.close();
    await testBed.bed.close();
  }
} catch (error) {
  process.stderr.write(`e2e-rate: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
}
