import { stripTypeScriptTypes } from 'node:module';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { transformSync as swc } from '@swc/core';
import { transformSync as esbuild } from 'esbuild';
import { isSamePrint, printOfFunction, printOfSource } from './function-print.ts';

const isSame = (one: string, other: string) => isSamePrint(printOfSource(one), printOfSource(other));

test.each([
  ['comments and layout', '(row, d) => row.n + d.n', '(row,d)=>\n  // The sum.\n  (row.n) + /* and */ d.n'],
  ['names of variables', '(row, { n }) => ({ n, m: row })', '(row2, { n: n2 }) => ({ n: n2, "m": row2 })'],
  ['the kind of function', '(a) => a', 'Sold(a) { return a; }'],
  ['spellings', "(a) => [1_000, 'x', undefined, a['b'], `y`]", '(a) => [1e3, "x", void 0, a.b, "y"]'],
  ['joined texts', "(a) => 'x' + 'y' + `${a}z`", '(a) => `xy${a}z`'],
  ['braces', '(a) => { if (a) { return 1; } }', '(a) => { if (a) return 1 }'],
  ['names of helpers', '(a) => add(a, RATES.low)', '(a) => (0, import_tax.add)(a, import_tax.RATES2.low)'],
])('%s are no change', (_, one, other) => {
  expect(isSame(one, other)).toBe(true);
});

test.each([
  ['an operator', '(a, b) => a + b', '(a, b) => a - b'],
  ['the variable that is read', '(a, b) => a', '(a, b) => b'],
  ['a field', '(a) => a.cents', '(a) => a.taxCents'],
  ['a field that is taken apart', '({ cents }) => cents', '({ tax }) => tax'],
  ['a number', '() => 1', '() => 2'],
  ['a number for a text', '() => 1', "() => '1'"],
  ['white space in a text', "() => 'a b'", "() => 'ab'"],
  ['a pattern', '(a) => /x/.test(a)', '(a) => /x/i.test(a)'],
  ['a built-in function', '(a) => Math.floor(a)', '(a) => Math.ceil(a)'],
  ['a field of a constant', '() => RATES.low', '() => RATES.high'],
  ['a sum before a text', "(a, b) => a + b + 'x'", "(a, b) => a + (b + 'x')"],
])('%s is a change', (_, one, other) => {
  expect(isSame(one, other)).toBe(false);
});

test('a handler has one print, whichever tool has compiled it', () => {
  const source = `globalThis.on = {
    Sold(row: { owed: number } | undefined, { cents, tags = [] }: { cents: number; tags?: string[] }) {
      const on = (row?.owed ?? 0) + (cents as number) * 1_000; // It hides the outer name.
      for (const tag of tags) { if (tag === 'free' || (tag === 'gift' || !tag)) { return undefined; } }
      return { owed: on, 'note': 'a' + "b", label: \`\${cents}\\n\`, big: 10n, none: new Set<string> };
    },
  };`;
  const prints = [
    stripTypeScriptTypes(source),
    esbuild(source, { loader: 'ts', minifyWhitespace: true, lineLimit: 40 }).code,
    esbuild(source, { loader: 'ts', minifyIdentifiers: true, format: 'cjs' }).code,
    swc(source, { jsc: { target: 'es2022', parser: { syntax: 'typescript' } } }).code,
  ].map((code) => printOfSource(String(runInNewContext(`${code}; on.Sold`))));
  // Prints are stored. If this value changes, each deployed view is refused after an upgrade.
  expect(prints).toEqual(prints.map(() => ({ shape: 'OV3Xx3oAP0aENPsc', members: [] })));
});

test('a function without source has a print too', () => {
  expect(printOfFunction(Math.max.bind(null))).toEqual(printOfFunction(Math.min));
});
