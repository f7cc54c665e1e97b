import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl, kubectlLines } from './kubectl.ts';

const cluster = { namespace: 'hotel' };
const pathBefore = process.env.PATH;
let bin: string;

beforeAll(() => {
  bin = mkdtempSync(path.join(tmpdir(), 'tradewind-kubectl-'));
  writeFileSync(path.join(bin, 'kubectl'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
  process.env.PATH = `${bin}:${pathBefore}`;
});
afterAll(() => {
  process.env.PATH = pathBefore;
  rmSync(bin, { recursive: true });
});

test.each([
  ['delete lease/restore', 'delete lease/restore --interactive=false'],
  ['apply --filename -', 'apply --filename - --server-side=false'],
  ['apply --server-side --filename -', 'apply --server-side --filename -'],
  ['apply --server-side=true --filename -', 'apply --server-side=true --filename -'],
  ['exec postgres-0 -- tool delete', 'exec postgres-0 -- tool delete'],
])("`%s` does not depend on the user's kuberc", async (given, sent) => {
  const expected = `--namespace hotel ${sent}`;
  expect(await kubectl(cluster, given.split(' '))).toBe(expected);
  const lines: string[] = [];
  for await (const line of kubectlLines(cluster, given.split(' '))) lines.push(line);
  expect(lines).toEqual([expected]);
});
