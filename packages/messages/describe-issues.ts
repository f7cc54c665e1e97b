import type { z } from 'zod';

/** Describes each fault that a schema has found, as `field: what is wrong`. It names no value. */
export function describeIssues({ issues }: z.ZodError): string[] {
  return issues.map(({ path, message }) => `${path.join('.') || 'the data'}: ${message}`);
}
