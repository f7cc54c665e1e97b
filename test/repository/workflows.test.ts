import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';

const ROOT = path.resolve(import.meta.dirname, '../..');
/** A major version of each action that runs on Node.js 24. Read `runs.using` in its action.yml before you add one. */
const ON_NODE_24: Record<string, number> = {
  'actions/attest-build-provenance': 4,
  'actions/checkout': 5,
  'actions/download-artifact': 7,
  'actions/setup-node': 5,
  'actions/upload-artifact': 6,
  'azure/setup-helm': 5,
  'docker/login-action': 4,
  'docker/setup-buildx-action': 4,
  'docker/setup-qemu-action': 4,
};
const workflows = globSync(['.github/workflows/*', 'platform/deploy/new-project/template/workflow-*'], { cwd: ROOT });

test.each(workflows)('%s uses no action that was built for an older Node.js', (file) => {
  const used = [...readFileSync(path.join(ROOT, file), 'utf8').matchAll(/uses: (\S+)@(?:v(\d+))?/g)];
  const older = used.filter(([, action = '', major = 0]) => Number(major) < (ON_NODE_24[action] ?? Infinity));
  expect(older.map(([line]) => line)).toEqual([]);
});
