import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { grantPauses, requestPauses } from './pause.ts';

let folder: string;
let calls: string[];
let platform: { stop(): Promise<void> };

beforeEach(() => {
  [folder, calls] = [mkdtempSync(path.join(tmpdir(), 'pause-')), []];
});
afterEach(async () => {
  await platform.stop();
  rmSync(folder, { recursive: true });
});

const request = () => path.join(folder, 'pause.request');

function startPlatform(): void {
  const services = { pause: async () => void calls.push('pause'), resume: async () => void calls.push('resume') };
  platform = grantPauses(folder, services, () => undefined);
}

test('a request from before the start stops nothing, even if another process has its pid by now', async () => {
  writeFileSync(request(), String(process.ppid));
  startPlatform();
  await platform.stop();
  expect(calls).toEqual([]);
});

test('the request of a command that has died is removed, and the services run again', async () => {
  startPlatform();
  await requestPauses(folder, process.pid, new AbortController().signal).pause();
  writeFileSync(request(), '999999999');
  await waitUntil('the start', () => calls.length === 2);
  expect([calls, existsSync(request())]).toEqual([['pause', 'resume'], false]);
});

test('Ctrl-C while the services start again ends the wait for them, and is no failure', async () => {
  startPlatform();
  const interruption = new AbortController();
  const services = requestPauses(folder, process.pid, interruption.signal);
  await services.pause();
  await platform.stop();
  writeFileSync(path.join(folder, 'pause.granted'), String(process.pid)); // The start does not end.
  const resuming = services.resume();
  interruption.abort();
  await expect(resuming).resolves.toBeUndefined();
  expect(existsSync(request())).toBe(false);
});
