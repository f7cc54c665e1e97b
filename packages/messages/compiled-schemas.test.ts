import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { compiledIfHot, USES_BEFORE_COMPILING } from './compiled-schemas.ts';

const line = () => z.object({ name: z.string().trim().min(1), units: z.int().default(1), note: z.string().optional() });

function afterManyUses(schema: z.ZodType): z.ZodType {
  for (let use = 0; use <= USES_BEFORE_COMPILING; use += 1) expect(compiledIfHot(schema)).toBe(schema);
  return compiledIfHot(schema);
}

test('a schema in frequent use is compiled, and gives the same values and the same issues', () => {
  const schema = line();
  const compiled = afterManyUses(schema);
  expect(compiled).not.toBe(schema);
  for (const value of [{ units: 2, name: ' tea ', other: 1 }, { name: 'tea' }, { name: ' ' }, { units: 0.5 }, null])
    expect(JSON.stringify(compiled.safeParse(value))).toBe(JSON.stringify(schema.safeParse(value)));
});

test('a schema of another copy of zod is never compiled', () => {
  const schema = line();
  schema._zod.version = { ...schema._zod.version };
  expect(afterManyUses(schema)).toBe(schema);
});
