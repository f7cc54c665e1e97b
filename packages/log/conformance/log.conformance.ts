import { afterAll, beforeAll, describe } from '@jest/globals';
import type { LogFeatures } from '../port.ts';
import { openLogTestBed, type LogTestBed, type LogFixture } from './harness.ts';
import { groupsConformance } from './groups.ts';
import { handlersConformance } from './handlers.ts';
import { positionsConformance } from './positions.ts';
import { processesConformance } from './processes.ts';
import { publishingConformance } from './publishing.ts';

/**
 * The conformance suite that every adapter of the log must pass.
 * @param open a log that is empty, or has no names that the tests use. Its leases must outlast a test.
 */
export function logConformance(name: string, open: () => Promise<LogFixture>, features: LogFeatures): void {
  describe(`${name} is a log`, () => {
    let shared: LogTestBed | undefined;
    const use = (): LogTestBed => {
      if (!shared) throw new Error('the log did not open');
      return shared;
    };
    beforeAll(async () => {
      shared = await openLogTestBed(open);
    });
    afterAll(async () => {
      await shared?.opened.close();
    });

    publishingConformance(use, features);
    groupsConformance(use);
    handlersConformance(use);
    positionsConformance(use);
    if (features.processes) processesConformance(use);
  });
}
