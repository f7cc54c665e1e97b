import { stripTypeScriptTypes } from 'node:module';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { transformSync as swc } from '@swc/core';
import { transformSync as esbuild } from 'esbuild';
import { kebabCase, pascalCase } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import { findDifference, printOfFunction } from './function-print.ts';

/** Runs a script whose last expression is a function, and takes its print. */
const printOf = (script: string) => printOfFunction(runInNewContext(script, { z, kebabCase, pascalCase }));
const differenceOf = (one: string, other: string) => findDifference(printOf(one), printOf(other));
const isSame = (one: string, other: string) => differenceOf(one, other) === undefined;

test.each([
  ['comments and layout', '(row, d) => row.n + d.n', '(row,d)=>\n  // The sum.\n  (row.n) + /* and */ d.n'],
  ['names of variables', '(row, { n }) => ({ n, m: row })', '(row2, { n: n2 }) => ({ n: n2, "m": row2 })'],
  ['the kind of function', '(a) => a', '({ Sold(a) { return a; } }).Sold'],
  ['spellings', "(a) => [1_000, 'x', undefined, a['b'], `y`]", '(a) => [1e3, "x", void 0, a.b, "y"]'],
  ['joined texts', "(a) => 'x' + 'y' + `${a}z`", '(a) => `xy${a}z`'],
  ['braces', '(a) => { if (a) { return 1; } }', '(a) => { if (a) return 1 }'],
  ['const for let', '(a) => { let b = a; return b; }', '(a) => { const b = a; return b; }'],
  ['unused parameters', '(row, { n, m }, event) => row + n', '(row, { n }) => row + n'],
  ['sorted patterns', '({ b, a }) => a - b', '({ a, b }) => a - b'],
  ['sorted fields', '(r) => ({ ...r, b: 1, a: 2 })', '(r) => ({ ...r, a: 2, b: 1 })'],
  ['an else after a return', '(a) => { if (a) { return 1; } else { a(); } }', '(a) => { if (a) return 1; a(); }'],
  ['a choice for an if', '(a) => { if (!a) return; return a.b; }', '(a) => (a ? a.b : undefined)'],
  ['short assignments', '(r) => { r.n = r.n + 1; r.m = r.m ?? 0; }', '(r) => { r.n++; r.m ??= 0; return; }'],
  ['split declarations', '(r) => { var a = r.a, b = undefined; b = a; }', '(r) => { const { a } = r; let b; b = a; }'],
  ['turned comparisons', "(a) => [1 === a, a > 2, typeof a == 'x']", "(a) => [a === 1, 2 < a, typeof a === 'x']"],
  ['turned conditions', '(a) => (a !== 1 ? 2 : 3)', '(a) => (a === 1 ? 3 : 2)'],
  [
    'needless booleans',
    '(a) => [a === 1 ? true : false, !!a ? 1 : !0, !!a]',
    '(a) => [a === 1, a ? 1 : true, Boolean(a)]',
  ],
  [
    'includes for indexOf',
    '(a) => [a.indexOf(1) !== -1, a.indexOf(2) === -1]',
    '(a) => [a.includes(1), !a.includes(2)]',
  ],
  ['sorted keys of a table', 'const R = { b: 1, a: 2 }; (k) => R[k]', 'const R = { a: 2, b: 1 }; (k) => R[k]'],
  ['an optional chain', '(r, n) => (r && r.first) || n', '(r, n) => r?.first || n'],
  ['a needless choice', '(a) => (a ? a : 1)', '(a) => a || 1'],
  ['newer built-ins', '(a) => [Math.pow(a, 2), parseInt(a)]', '(a) => [a ** 2, Number.parseInt(a)]'],
  ['a spread for assign', '(a) => Object.assign({}, a, { n: 1 })', '(a) => ({ ...a, n: 1 })'],
  ['an unused error', '(a) => { try { a(); } catch (e) {} }', '(a) => { try { a(); } catch {} }'],
  ['a name for a number', '(a) => a * -60000', 'const MINUTE = 60 * 1000; (a) => a * -MINUTE'],
  [
    'the name and kind of a helper',
    'const net = (a) => a.n; (a) => net(a)',
    'const of = function (b) { return b.n; }; (a) => of(a)',
  ],
  [
    'a module around a helper',
    'const f = () => 1; () => f()',
    'const m = { get f() { return g; } }, g = () => 1; () => (0, m.f)()',
  ],
  [
    'fields that are not read',
    'const R = { low: 1, high: 2 }; () => R.low',
    'const R = { low: 1, high: 3 }; () => R.low',
  ],
  [
    'helpers that are not called',
    'const f = () => 1, g = () => 2; [() => f(), () => g()][0]',
    'const f = () => 1; () => f()',
  ],
  [
    'the entries of a cache',
    'const c = new Map(); (a) => c.get(a) ?? c.set(a, 1)',
    'const c = new Map([[1, 1]]); (a) => c.get(a) ?? c.set(a, 1)',
  ],
  ['the values of a counter', 'let n = 0; (a) => [n, (n += 1)] && a', 'let n = 7; (a) => [n, (n += 1)] && a'],
  [
    'the insides of a library',
    'const s = z.int().describe("a"); (a) => s.parse(a)',
    'const s = z.int().describe("b"); (a) => s.parse(a)',
  ],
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
  [
    'a field of a constant',
    'const R = { low: 1, high: 2 }; () => R.low',
    'const R = { low: 1, high: 2 }; () => R.high',
  ],
  ['a constant', "const PAID = 'paid'; () => PAID", "const PAID = 'refunded'; () => PAID"],
  ['a field that passes a spread', '(r) => ({ ...r, a: 1 })', '(r) => ({ a: 1, ...r })'],
  ['a name that leaves a field out', '({ a, ...rest }) => rest', '({ ...rest }) => rest'],
  ['a built-in function under one name', 'const f = Math.floor; (a) => f(a)', 'const f = Math.ceil; (a) => f(a)'],
  [
    'the order of a table that is walked',
    'const R = { b: 1, a: 2 }; () => Object.keys(R)',
    'const R = { a: 2, b: 1 }; () => Object.keys(R)',
  ],
  ['a loose comparison', '(a) => a == null', '(a) => a === null'],
  ['a statement that follows an if', '(a) => { if (a) a.x(); a.y(); }', '(a) => { if (a) a.x(); else a.y(); }'],
  [
    'a hoisted function',
    '(a) => { if (a) return f(); return 0; function f() { return 1; } }',
    '(a) => { if (a) return f(); return 0; function f() { return 2; } }',
  ],
  ['the argument of a factory', '((n) => (a) => a * n)(1)', '((n) => (a) => a * n)(2)'],
  ['another function of a library', 'const { int } = z; () => int()', 'const { string } = z; () => string()'],
  ['another imported helper', 'const f = kebabCase; (a) => f(a)', 'const f = pascalCase; (a) => f(a)'],
  ['a sum before a text', "(a, b) => a + b + 'x'", "(a, b) => a + (b + 'x')"],
])('%s is a change', (_, one, other) => {
  expect(isSame(one, other)).toBe(false);
});

test.each([
  ['a helper', 'const net = (a) => a.n + X; (a) => net(a)', 'net'],
  ['a rare branch of a helper of a helper', 'const g = (a) => (a === 9999 ? X : 0), f = (a) => g(a); (a) => f(a)', 'g'],
  ['a recursive helper', 'const f = (a) => (a ? f(a - 1) : X); (a) => f(a)', 'f'],
  ['a table', 'const R = { a: { rate: X } }; (a) => R[a].rate', 'R'],
  ['a list', 'const L = [X]; (a) => L.includes(a)', 'L'],
  ['a map', 'const M = new Map([[1, X]]); (a) => M.get(a)', 'M'],
  ['a date', 'const D = new Date(X); (a) => a < D', 'D'],
  ['a pattern', 'const P = /X/; (a) => P.test(a)', 'P'],
  ['a function in a table', 'const T = { sum: () => X }; (a) => T[a]()', 'sum'],
  ['a field that a method reads', 'const t = { rate: X, of(a) { return a * this.rate; } }; (a) => t.of(a)', 't.of'],
  ['a class', 'class Tax { of(a) { return a * X; } } const t = new Tax(); (a) => t.of(a)', 'Tax'],
  [
    'a base class',
    '{ class Base { of() { return X; } } class Tax extends Base {} const t = new Tax(); () => t.of() }',
    'Base',
  ],
  ['a static field', 'class Tax {} Tax.rate = X; () => Tax.rate', 'Tax'],
  ['a format', 'const F = new Intl.NumberFormat("en", { maximumFractionDigits: X }); (a) => F.format(a)', 'F'],
  ['an instance', 'class Tax { constructor(r) { this.r = r; } } const t = new Tax(X); (a) => t.r', 't'],
])('a change in %s is seen, and named', (_, script, name) => {
  expect(differenceOf(script.replace('X', '1'), script.replace('X', '2'))).toBe(name);
  expect(differenceOf(script.replace('X', '1'), script.replace('X', '1'))).toBeUndefined();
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
  ].map((code) => printOf(`${code}; on.Sold`));
  const pieces = { '': { name: '', print: 'mekajmMLLKQcxxzP' } };
  // Prints are stored. If this value changes, each deployed view is refused after an upgrade.
  expect(prints).toEqual(prints.map(() => ({ shape: 'OV3Xx3oAP0aENPsc', members: [], pieces })));
});

test('a handler with helpers has one print in its source and in a bundle', () => {
  const source = `const RATES = { low: 7, high: 19 }, LIMIT = 1_000;
    const tax = (cents: number) => { const round = (n: number) => Math.round(n); return round(round(cents) * (cents > LIMIT ? RATES.high : RATES.low)); };
    globalThis.sold = (row, { cents }) => { if (!row) return undefined; return { ...row, owed: row.owed + tax(cents), open: true }; };`;
  const scripts = [{ minify: true }, { keepNames: true }].map(
    (options) => esbuild(source, { loader: 'ts', format: 'iife', ...options }).code,
  );
  for (const script of scripts)
    expect(differenceOf(`${stripTypeScriptTypes(source)}; sold`, `${script}; sold`)).toBeUndefined();
});

test('a function without source has a print too', () => {
  expect(printOfFunction(Math.max.bind(null))).toEqual(printOfFunction(Math.min));
});
