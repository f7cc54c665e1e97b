import { asRecord } from '@tradewind/messages/as-record.ts';
import { z } from 'zod';
import type { ImportRoute } from './route.ts';

/** Creates a check of a row against the route's JSON Schema. The check returns why the row does not fit, if it does not. */
export function createRowCheck({ schema, named }: ImportRoute): (row: unknown) => string | undefined {
  const text = JSON.stringify({ ...schema, $defs: named }).replaceAll('"#/components/schemas/', '"#/$defs/');
  const check = z.fromJSONSchema(JSON.parse(text, (_, each: unknown) => loosen(each)) as z.core.JSONSchema.JSONSchema);
  return (row) => {
    const issues = check.safeParse(row).error?.issues;
    if (!issues) return undefined;
    // A text can fail both its format and the long pattern of that format, so only a field's first issue is told.
    const byField = Map.groupBy(issues, ({ path }) => path.join('/') || 'body');
    return [...byField].map(([field, [first]]) => `${field}: ${first?.message}`).join('; ');
  };
}

/** Drops a pattern with Unicode classes. JSON Schema has lost its flag `u`, so the pattern would refuse good values. */
function loosen(schema: unknown): unknown {
  const { pattern } = asRecord(schema);
  return typeof pattern === 'string' && /\\[pu]\{/i.test(pattern)
    ? { ...asRecord(schema), pattern: undefined }
    : schema;
}
