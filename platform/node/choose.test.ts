import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'choose-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const program = (name: string, script: string) =>
  writeFileSync(path.join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

/** Runs the script that chooses a Node.js, with the user's Node.js at `version` and a fake npm that runs `npm`. */
function choose(version: string, npm = 'exit 1') {
  program('node', `echo ${version}`);
  program('npm', npm);
  const { status, stdout, stderr } = spawnSync(path.join(import.meta.dirname, 'choose'), {
    encoding: 'utf8',
    env: { PATH: `${folder}:/usr/bin:/bin`, XDG_CACHE_HOME: path.join(folder, 'cache') },
  });
  return { status, out: stdout.trimEnd(), err: stderr.trimEnd().split('\n') };
}

test.each(['v26.0.0', 'v26.15.1', 'v27.1.0'])("the user's own Node.js %s is new enough", (version) => {
  expect(choose(version)).toEqual({ status: 0, out: 'node', err: [''] });
});

test.each(['v18.20.8', 'v9.0.0'])('%s is too old for all of it, which one line says', (version) => {
  expect(choose(version)).toEqual({
    status: 2,
    out: '',
    err: [`tradewind: Node.js 20 or newer is needed, and this is ${version}: https://nodejs.org`],
  });
});

test.each(['v20.20.2', 'v22.22.0', 'v24.21.0', 'v25.9.0'])('in the place of %s, another is fetched once', (version) => {
  const npm = 'mkdir -p "$3/node_modules/.bin" && cp "$(command -v node)" "$3/node_modules/.bin/node"';
  const chosen = expect.stringMatching(/cache\/tradewind\/node-26[\d.]+\/node_modules\/\.bin\/node$/);
  expect(choose(version, npm)).toEqual({
    status: 0,
    out: chosen,
    err: [expect.stringMatching(/^Fetching Node\.js 26/)],
  });
  expect(choose(version)).toEqual({ status: 0, out: chosen, err: [''] });
});

test('where none can be fetched, the last line says why, and nothing is left', () => {
  const { status, err } = choose('v20.20.2', 'echo "npm error code ENOTFOUND" >&2; exit 1');
  expect({ status, last: err.at(-1) }).toEqual({
    status: 2,
    last: expect.stringMatching(
      /^tradewind: Node\.js 26[\d.]+ is needed and cannot be fetched: npm says code ENOTFOUND; install Node\.js 26 yourself/,
    ),
  });
  expect(readdirSync(path.join(folder, 'cache/tradewind'))).toEqual([]);
});

test('where the fetched one lacks a library, the last line names that, and nothing is left', () => {
  program('broken', 'echo "node: error while loading shared libraries: libatomic.so.1" >&2; exit 127');
  const npm = 'mkdir -p "$3/node_modules/.bin" && cp "$(command -v broken)" "$3/node_modules/.bin/node"';
  const { status, err } = choose('v20.20.2', npm);
  expect({ status, last: err.at(-1) }).toEqual({
    status: 2,
    last: expect.stringMatching(/^tradewind: Node\.js 26[\d.]+ was fetched and does not run: .*libatomic\.so\.1$/),
  });
  expect(readdirSync(path.join(folder, 'cache/tradewind'))).toEqual([]);
});

test('where it cannot be kept, one line says so', () => {
  writeFileSync(path.join(folder, 'cache'), 'no folder');
  expect(choose('v20.20.2')).toEqual({
    status: 2,
    out: '',
    err: [
      expect.stringMatching(/^tradewind: Node\.js 26[\d.]+ is needed and cannot be kept: .* cannot be written to$/),
    ],
  });
});
