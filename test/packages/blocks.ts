import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../bed/versions.ts';
import type { InstallFolder } from './install-folder.ts';

/** The packages that `make packages` packs. */
export const BLOCKS = ['messages', 'log', 'tasks', 'event-store', 'chassis', 'resilience'];

/** Packs today's packages, and installs them all in a project. */
export function installBlocks(project: InstallFolder): void {
  execFileSync('make', ['packages', `INTO=${project.folder}`], { cwd: ROOT });
  project.install(...project.tarballs('*'));
}

/** Returns the example in the README of a checkout's package. */
export function exampleIn(block: string, root = ROOT): string {
  const readme = readFileSync(path.join(root, 'packages', block, 'README.md'), 'utf8');
  const [, example] = /^```ts\n(.*?)^```$/ms.exec(readme) ?? [];
  if (example === undefined) throw new Error(`the README of ${block} has no example`);
  return example;
}
