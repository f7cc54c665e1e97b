import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { injectAndMeasure, findTarget } from './harness/recovery.ts';
import { e2eConfig } from './harness/config.ts';
import { saveResult } from './harness/results.ts';
import type { FaultRow } from './harness/row.ts';
import { openComposeTestBed, type ComposeTestBed } from './harness/compose-test-bed.ts';

const VICTIMS = ['kafka', 'rabbitmq', 'orders'];
/** This is the short form that runs for every change: three faults on one platform. */
const { load, keep: kept } = e2eConfig(process.env);
const rows: FaultRow[] = [];
let testBed: ComposeTestBed | undefined;
beforeAll(async () => {
  testBed = await openComposeTestBed('three-faults');
});
afterAll(async () => {
  await testBed?.close();
  if (kept && rows.length === VICTIMS.length) saveResult('three-faults', load, rows);
});

test.each(VICTIMS)('%s killed: no order is lost, none is done twice', async (name) => {
  if (!testBed) throw new Error('the platform did not start');
  const row = await injectAndMeasure(testBed, { victim: findTarget(testBed, name), how: 'killed', load });
  rows.push(row);
  expect(row).toMatchObject({ lost: 0, unexpected: 0, twice: 0 });
});
