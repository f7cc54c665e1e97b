import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { findGrafana, GRAFANA, noteOf } from './forward.ts';

test.each([
  ['a forward that runs', process.pid, '', 3001],
  ['the usual port after a forward was killed', spawnSync('true').pid, '', 3000],
  ["the usual port beside another cluster's forward", process.pid, 'other-', 3000],
])('Grafana is found at %s', (_, owner, prefix, port) => {
  const context = `cluster/${randomUUID()}`;
  const note = noteOf(prefix + context, GRAFANA.service, owner);
  writeFileSync(note, 'http://127.0.0.1:3001');
  try {
    expect(findGrafana(context)).toBe(`http://127.0.0.1:${port}`);
  } finally {
    rmSync(note);
  }
});
