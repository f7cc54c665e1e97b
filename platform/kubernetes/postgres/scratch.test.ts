import { expect, test } from '@jest/globals';
import { findLimit } from './scratch.ts';

test("the limit that a paused recovery needs is found in its pod's log", () => {
  const detail = 'max_connections = 250 is a lower setting than on the primary server, where its value was 400.';
  const log = JSON.stringify({ record: { error_severity: 'WARNING', detail } });
  expect(findLimit(log)).toEqual({ name: 'max_connections', value: '400' });
  expect(findLimit('{"msg":"max_connections = 250"}')).toBeUndefined();
});
