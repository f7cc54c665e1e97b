import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { TasksFeatures } from '../port.ts';
import { consumerFailuresContract } from './consumer-failures.ts';
import { declaringContract } from './declaring.ts';
import { deliveryContract } from './delivery.ts';
import { openTasksTestBed, type TasksTestBed, type TasksUnderTest } from './harness.ts';
import { publishingContract } from './publishing.ts';
import { retriesContract } from './retries.ts';

/** How soon the broker declares a silent process dead: within seconds, or too late to matter in a test. */
export type SessionTimeout = 'short' | 'long';

/**
 * The contract suite that every adapter of the work queue must pass.
 * @param open a broker without messages, or one whose names the tests do not use.
 */
export function tasksContract(
  name: string,
  open: (sessionTimeout: SessionTimeout) => Promise<TasksUnderTest>,
  features: TasksFeatures,
): void {
  const opened = (sessionTimeout: SessionTimeout): (() => TasksTestBed) => {
    let shared: TasksTestBed | undefined;
    beforeAll(async () => {
      shared = await openTasksTestBed(() => open(sessionTimeout));
    });
    afterAll(async () => {
      await shared?.under.close();
    });
    return () => {
      if (!shared) throw new Error('the broker did not open');
      return shared;
    };
  };
  describe(`${name} is a work queue`, () => {
    const use = opened('long');
    test('it says what it can do', () => {
      expect(use().tasks.features).toEqual(features);
    });
    declaringContract(use);
    publishingContract(use, features);
    deliveryContract(use);
    retriesContract(use, features);
  });
  describe(`${name} outlives its consumers`, () => consumerFailuresContract(opened('short')));
}
