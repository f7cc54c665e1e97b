import { afterAll, beforeAll, test } from '@jest/globals';
import { e2eConfig, resultName } from './config.ts';
import { faultModes, combineTargets, type FaultMode, type FaultTarget } from './faults.ts';
import { saveResult } from './results.ts';
import type { FaultRow } from './row.ts';
import { openTestBed } from './open-test-bed.ts';
import type { LocalTestBed } from './test-bed.ts';
import { injectUnderLoad } from './inject-under-load.ts';

const WARM_UP_MS = 5_000;
/** How long a fault of the mode `stopped` lasts. */
const STOPPED_MS = 20_000;
const RECOVERED_WITHIN_MS = 240_000;
const TEST_WITHIN_MS = 900_000;

const modeDescriptions: Record<FaultMode, string> = {
  killed: 'killed',
  stopped: `standing still for ${STOPPED_MS / 1_000} s`,
  restarted: 'restarted',
};

/**
 * Defines the tests of a file: a target fails under load, once in each mode. It recovers, and no order is lost or done
 * twice.
 * @param name of a server or a service, or `all`
 */
export function testRecovery(name: string): void {
  const config = e2eConfig(process.env);
  let testBed: LocalTestBed | undefined;
  const rows: FaultRow[] = [];
  beforeAll(async () => {
    testBed = await openTestBed(name);
  }, TEST_WITHIN_MS);
  afterAll(async () => {
    if (config.keep && rows.length === faultModes.length)
      saveResult(resultName(config, `${name}-down`), config.load, rows);
    await testBed?.bed.close();
  }, TEST_WITHIN_MS);

  for (const how of faultModes) {
    const chosen = config.only === undefined || config.only === how ? test : test.skip;
    chosen(
      `${name} ${modeDescriptions[how]}: no order is lost, none is done twice`,
      async () => {
        if (!testBed) throw new Error('the platform did not start');
        rows.push(await injectAndMeasure(testBed, { victim: findTarget(testBed, name), how, load: config.load }));
      },
      TEST_WITHIN_MS,
    );
  }
}

interface TargetedFault {
  victim: FaultTarget;
  how: FaultMode;
  load: number;
  /** How long a server that is killed stays off. Default: it is started again at once. */
  offMs?: number | undefined;
}

/** Injects one fault under load, with the assertions of `injectUnderLoad`. */
export async function injectAndMeasure(testBed: LocalTestBed, fault: TargetedFault): Promise<FaultRow> {
  const { victim, how, load, offMs = 0 } = fault;
  const killFor = how === 'killed' && offMs > 0 ? victim.killFor : undefined;
  try {
    return await injectUnderLoad(testBed, {
      victim: victim.name,
      how: killFor ? `killed, off for ${offMs / 1_000} s` : modeDescriptions[how],
      run: `${victim.name}-${how}`,
      load,
      warmMs: WARM_UP_MS,
      withinMs: RECOVERED_WITHIN_MS,
      inject: () => killFor?.(offMs) ?? victim.inject(how, STOPPED_MS),
      waitUntilHealthy: (withinMs) => victim.waitUntilHealthy(withinMs),
      deaths: () => victim.deaths(),
    });
  } catch (error) {
    testBed.bed.isKept = true;
    throw error;
  }
}

export function findTarget({ targets: victims }: LocalTestBed, name: string): FaultTarget {
  const victim = name === 'all' ? combineTargets(victims) : victims.find((each) => each.name === name);
  if (!victim) throw new Error(`there is no server or service ${name}`);
  return victim;
}
