import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { linkLibraries } from './links.ts';

let native: string;
beforeEach(() => {
  native = mkdtempSync(path.join(tmpdir(), 'links-'));
  mkdirSync(path.join(native, 'lib'));
  writeFileSync(path.join(native, 'lib/libpq.so.5.17'), 'code');
  const names = ['libpq.so', 'libpq.so.5'].map((name) => ({
    source: 'native/lib/libpq.so.5.17',
    target: `native/lib/${name}`,
  }));
  writeFileSync(path.join(native, 'pg-symlinks.json'), JSON.stringify(names));
});
afterEach(() => rmSync(native, { recursive: true }));

test('libraries are found by each of their names, however often they are linked and wherever the folder goes', () => {
  expect([linkLibraries(native), linkLibraries(native)]).toEqual([true, true]);
  for (const name of ['libpq.so', 'libpq.so.5']) {
    expect(readFileSync(path.join(native, 'lib', name), 'utf8')).toBe('code');
    expect(readlinkSync(path.join(native, 'lib', name))).toBe('libpq.so.5.17');
  }
});

test('where a link cannot be made, it says so', () => {
  rmSync(path.join(native, 'lib'), { recursive: true });
  expect(linkLibraries(native)).toBe(false);
});
