import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { lockDataFolder, FolderInUse, readAnnouncement } from './data-folder.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'claim-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

test('a folder is held by one platform at a time', () => {
  const first = lockDataFolder(folder, 'hotel');
  expect(() => lockDataFolder(folder, 'hotel')).toThrow(FolderInUse);
  first.release();
  lockDataFolder(folder, 'hotel').release();
});

test('the lock of a dead process is cleared', () => {
  writeFileSync(path.join(folder, 'platform.lock'), '999999999 1');
  lockDataFolder(folder, 'hotel').release();
});

test('the lock of a pid that belongs to another process by now is cleared', () => {
  writeFileSync(path.join(folder, 'platform.lock'), `${process.ppid} 1`);
  lockDataFolder(folder, 'hotel').release();
});

test('what was announced goes with the claim', () => {
  const held = lockDataFolder(folder, 'hotel');
  held.announce({
    topology: 'embedded',
    pid: process.pid,
    gateway: 'http://127.0.0.1:1',
    databases: {},
    system: 'system.ts',
    systemName: 'inn',
    admin: {},
  });
  expect(existsSync(path.join(folder, 'platform.json'))).toBe(true);
  held.release();
  expect(existsSync(path.join(folder, 'platform.json'))).toBe(false);
});

test('a folder that cannot be written to is named on one line, with the reason in words', () => {
  writeFileSync(path.join(folder, 'notes'), '');
  expect(() => lockDataFolder(path.join(folder, 'notes/shop'), 'hotel')).toThrow(
    /^the data folder \S+\/notes\/shop cannot be written to: not a directory; choose another with [^\n]+$/,
  );
});

test('a folder with the data of another system is refused, and left as it is', () => {
  lockDataFolder(folder, 'inn').release(); // A start that stored nothing does not bind the folder to its system.
  lockDataFolder(folder, 'hotel').release();
  mkdirSync(path.join(folder, 'postgres'));
  expect(() => lockDataFolder(folder, 'inn')).toThrow(/^\S+ has the data of the system hotel, not of inn; [^\n]+$/);
  lockDataFolder(folder, 'hotel').release();
});

test("a release's folder, which has no mark, is the shop's, and not that of a user's system called shop", () => {
  mkdirSync(path.join(folder, 'postgres'));
  expect(() => lockDataFolder(folder, 'shop')).toThrow('has the data of the system tradewind-shop');
  lockDataFolder(folder, 'tradewind-shop').release();
});

test('a copy of a folder that is in use is free and announces nothing, unlike the folder under another name', () => {
  const at = (name: string) => path.join(folder, name);
  const held = lockDataFolder(at('original'), 'hotel');
  held.announce({
    topology: 'embedded',
    pid: process.pid,
    gateway: 'http://127.0.0.1:1',
    databases: {},
    system: 'system.ts',
    systemName: 'inn',
    admin: {},
  });
  cpSync(at('original'), at('copy'), { recursive: true });
  expect(readAnnouncement(at('copy'))).toBeUndefined();
  lockDataFolder(at('copy'), 'hotel').release();

  renameSync(at('original'), at('moved'));
  symlinkSync(at('moved'), at('link'));
  for (const name of ['moved', 'link']) {
    expect(readAnnouncement(at(name))?.pid).toBe(process.pid);
    expect(() => lockDataFolder(at(name), 'hotel')).toThrow(FolderInUse);
  }
});
