import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { createFolder } from '../../../test/bed/bed.ts';
import { keepFromGit, wouldGitTake } from './keep-from-git.ts';

const root = createFolder('keep-from-git');
const project = path.join(root, 'project');
mkdirSync(path.join(project, 'data'), { recursive: true });
writeFileSync(path.join(project, 'package.json'), '{}');
execFileSync('git', ['init', '--quiet'], { cwd: project });
afterAll(() => rmSync(root, { recursive: true }));

test('git takes a file of a project, and none beside it', () => {
  expect([path.join(project, '-keys'), path.join(root, 'keys')].map(wouldGitTake)).toEqual([true, false]);
});

test('a folder of ours is ignored, unless it is the project itself', () => {
  for (const folder of [project, path.join(project, 'data')]) keepFromGit(folder);
  expect(['system.ts', 'data/issuer-key.json'].map((each) => wouldGitTake(path.join(project, each)))).toEqual([
    true,
    false,
  ]);
});
