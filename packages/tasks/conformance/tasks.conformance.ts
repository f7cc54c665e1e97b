import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { TasksFeatures } from '../port.ts';
import { consumerFailuresConformance } from './consumer-failures.ts';
import { declaringConformance } from './declaring.ts';
import { deliveryConformance } from './delivery.ts';
import { openTasksTestBed, type TasksTestBed, type TasksUnderTest } from './harness.ts';
import { publishingConformance } from './publishing.ts';
import { retriesConformance } from './retries.ts';

/** How soon the broker declares a silent process dead: within seconds, or too late to matter in a test. */
export type SessionTimeout = 'short' | 'long';

/**
 * The conformance suite that every adapter of the work queue must pass.
 * @param open a broker without messages, or one whose names the tests do not use.
 */
export function tasksConformance(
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
    declaringConformance(use);
    publishingConformance(use, features);
    deliveryConformance(use);
    retriesConformance(use, features);
  });
  describe(`${name} outlives its consumers`, () => consumerFailuresConformance(opened('short')));
}
