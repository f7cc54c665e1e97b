import { expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findCommandsFile, findSystemFile } from './system-file.ts';

test('a file that only has the name of a system is passed over', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'system-file-'));
  writeFileSync(path.join(folder, 'system.ts'), "import { systemClock } from '@tradewind/chassis/system/clock.ts';");
  const before = findSystemFile(folder);
  writeFileSync(path.join(folder, 'system.mjs'), 'import { system } from "tradewind";');
  const after = findSystemFile(folder);
  rmSync(folder, { recursive: true });
  expect([before, after]).toEqual([undefined, path.join(folder, 'system.mjs')]);
});

test('a commands.ts that only passes on the commands of a packed system is found', () => {
  const example = path.join(import.meta.dirname, '../../examples/own-provider');
  expect(findCommandsFile(path.join(example, 'system.ts'))).toBe(path.join(example, 'commands.ts'));
});
