import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { injectAndMeasure, findTarget } from './harness/recovery.ts';
import { e2eConfig, resultName } from './harness/config.ts';
import { saveResult } from './harness/results.ts';
import type { FaultRow } from './harness/row.ts';
import { openTestBed } from './harness/open-test-bed.ts';
import type { LocalTestBed } from './harness/test-bed.ts';

/** This is the short form that runs for every change: three faults on one platform. */
const config = e2eConfig(process.env);
const { load, keep: kept } = config;
const VICTIMS = ['kafka', 'rabbitmq', { shop: 'orders', hotel: 'bookings' }[config.system]];
/** The brokers stay off for longer than three attempts of a step, and still no order may time out. */
const OFF_MS = 45_000;
const rows: FaultRow[] = [];
let testBed: LocalTestBed | undefined;
beforeAll(async () => {
  testBed = await openTestBed('three-faults');
});
afterAll(async () => {
  await testBed?.bed.close();
  if (kept && rows.length === VICTIMS.length) saveResult(resultName(config, 'three-faults'), load, rows);
});

test.each(VICTIMS)('%s killed: no order is lost, none is done twice', async (name) => {
  if (!testBed) throw new Error('the platform did not start');
  const victim = findTarget(testBed, name);
  const row = await injectAndMeasure(testBed, { victim, how: 'killed', load, offMs: OFF_MS });
  rows.push(row);
  expect(row).toMatchObject({ lost: 0, unexpected: 0, twice: 0, givenUp: 0 });
});
