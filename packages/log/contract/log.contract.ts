import { afterAll, beforeAll, describe } from '@jest/globals';
import type { LogFeatures } from '../port.ts';
import { openLogTestBed, type LogTestBed, type LogFixture } from './harness.ts';
import { groupsContract } from './groups.ts';
import { handlersContract } from './handlers.ts';
import { positionsContract } from './positions.ts';
import { processesContract } from './processes.ts';
import { publishingContract } from './publishing.ts';

/**
 * The contract suite that every adapter of the log must pass.
 * @param open a log that is empty, or has no names that the tests use. Its leases must outlast a test.
 */
export function logContract(name: string, open: () => Promise<LogFixture>, features: LogFeatures): void {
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

    publishingContract(use, features);
    groupsContract(use);
    handlersContract(use);
    positionsContract(use);
    if (features.processes) processesContract(use);
  });
}
