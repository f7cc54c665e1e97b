import { expect } from '@jest/globals';
import { e2eConfig } from '../../harness/config.ts';
import { saveRow } from '../../harness/results.ts';
import { formatSingleTries } from '../../harness/results-page.ts';
import type { FaultRow } from '../../harness/row.ts';
import { injectUnderLoad } from '../../harness/inject-under-load.ts';
import type { FaultInjection } from '../../harness/experiment.ts';
import type { KindTestBed } from './kind-test-bed.ts';
import { podsOf } from './pods.ts';

const WARM_UP_MS = 8_000;
/** All pods of a killed node start at once, which takes many minutes on two slow cores. */
const RECOVERY_TIMEOUT_MS = 720_000;
const KIND_LOAD = '10';

/** The settings of the run. The default load is lower than with compose, since the same cores also run a cluster. */
const { load, reads: readsPerSecond, keep, short } = e2eConfig({ ...process.env, LOAD: process.env.LOAD || KIND_LOAD });

/**
 * Whether tests assert the goals for times and for failed requests. The short form only reports them: it may run where
 * cluster, platform and clients share two cores, and then requests fail for lack of CPU.
 */
export const assertsGoals = !short;

export interface KindFault extends FaultInjection {
  victim: string;
  how: string;
  /** Whether the goal is that no request fails, not even once. */
  unfailing?: boolean;
  /** Returns the time until the last request was sent to the failed pods, in ms. */
  lastRequest?(): Promise<number>;
  /** How soon that request must have been sent. */
  lastRequestWithinMs?: number;
}

/** Injects a fault under load, and saves the row with E2E_KEEP=1, also if it misses a goal. */
export async function injectUnderKindLoad(
  testBed: KindTestBed,
  { victim, how, unfailing = false, lastRequest, lastRequestWithinMs, ...blow }: KindFault,
): Promise<FaultRow> {
  const run = `${victim}-${how}-${Date.now().toString(36)}`.replaceAll(/[^a-z0-9-]+/g, '-');
  const measured = await injectUnderLoad(testBed, {
    victim,
    how,
    run,
    load,
    warmMs: WARM_UP_MS,
    withinMs: RECOVERY_TIMEOUT_MS,
    ...blow,
  });
  const row = {
    ...measured,
    readsPerSecond,
    ...(unfailing && { goal: { lastRequestWithinMs } }),
    ...(lastRequest && { lastRequest: await lastRequest() }),
  };
  process.stdout.write(`${formatSingleTries(row)}\n`);
  if (keep) saveRow(await chooseTable(testBed), load, row);
  const { resends, unknown, refused, reads } = row;
  if (unfailing && assertsGoals)
    expect({ resends, unknown, refused, failed: reads?.failed }).toEqual({
      resends: {},
      unknown: 0,
      refused: 0,
      failed: {},
    });
  if (lastRequestWithinMs !== undefined && assertsGoals)
    expect(row.lastRequest).toBeLessThanOrEqual(lastRequestWithinMs);
  return row;
}

/** A platform with single servers has results of its own. */
async function chooseTable({ cluster }: KindTestBed): Promise<string> {
  return (await podsOf(cluster, 'rabbitmq')).length === 1 ? 'kind-small' : 'kind';
}
