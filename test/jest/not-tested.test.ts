import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { compileCache } from '../harness/compile-cache.ts';
import { listNotTested, titleForMissing } from './not-tested.ts';

const ROOT = path.join(import.meta.dirname, '../..');
/** A PATH with a shell and nothing else. */
const bare = mkdtempSync(path.join(tmpdir(), 'tradewind-bare-'));
symlinkSync('/bin/sh', path.join(bare, 'sh'));
afterAll(() => rmSync(bare, { recursive: true }));

function runChartTestsWithoutHelm(env: Record<string, string>) {
  const jest = ['node_modules/jest/bin/jest.js', '--globalSetup=', '--globalTeardown=', '--runInBand'];
  return spawnSync(process.execPath, ['--experimental-vm-modules', ...jest, 'charts/platform/schemas.test.ts'], {
    cwd: ROOT,
    env: { ...compileCache, PATH: bare, ...env },
    encoding: 'utf8',
  });
}

test('without helm no file of its tests passes, and the last lines say what is missing and how to get it', () => {
  const { status, stderr } = runChartTestsWithoutHelm({});
  expect(stderr).not.toContain('PASS');
  expect(stderr.trimEnd().split('\n').slice(-2)).toEqual([
    expect.stringMatching(/^Not tested without helm: \d\d tests in 1 file\. To get it: https:\/\/helm\.sh\//),
    expect.stringMatching(/^Not tested without kubeconform: \d\d tests in 1 file\. To get it: /),
  ]);
  expect(status).toBe(0);
}, 90_000);

test('where CI is set, a missing program fails the run', () => {
  expect(runChartTestsWithoutHelm({ CI: '1' })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('These tests need helm'),
  });
}, 90_000);

test('a missing image is named with the command that gets it, and tests that ran are not counted', () => {
  const testResults = [
    { ancestorTitles: ['a group', titleForMissing('some/image:1')] },
    { ancestorTitles: ['a group'] },
  ];
  expect(listNotTested([{ testFilePath: 'a.test.ts', testResults }])).toEqual([
    'Not tested without some/image:1: 1 test in 1 file. To get it: `docker pull some/image:1`.',
  ]);
});
