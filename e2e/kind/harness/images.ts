import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { applyPatch } from '../../../test/planted-bugs/search/apply-patch.ts';
import type { Patch } from '../../../test/planted-bugs/search/mutant.ts';
import { withBed } from '../../../test/bed/bed.ts';
import { ROOT } from '../../../test/bed/versions.ts';
import { workersOf } from './nodes.ts';

const run = promisify(execFile);

/** Builds an image from the text of a Dockerfile. @throws Error with docker's message */
export async function buildImage(tag: string, dockerfile: string): Promise<void> {
  const building = run('docker', ['build', '--quiet', '--tag', tag, '-']);
  building.child.stdin?.end(dockerfile);
  await building;
}

/** Builds a service from a copy of this checkout, with these changes to its source. */
export function buildPatched(image: string, service: string, patches: Patch[]): Promise<void> {
  return withBed('image', async ({ folder }) => {
    const { stdout } = await run('git', ['ls-files', '-z'], { cwd: ROOT });
    for (const file of stdout.split('\0').filter((each) => each !== '' && existsSync(path.join(ROOT, each))))
      cpSync(path.join(ROOT, file), path.join(folder, file), { recursive: true, verbatimSymlinks: true });
    for (const patch of patches) {
      const file = path.join(folder, patch.file);
      writeFileSync(file, applyPatch(readFileSync(file, 'utf8'), patch));
    }
    const dockerfile = `services/${service}/Dockerfile`;
    await run('docker', ['build', '--quiet', '--tag', image, '--file', dockerfile, '.'], { cwd: folder });
  });
}

/** Loads local images into the workers of a kind cluster. @throws Error with kind's message */
export async function loadImages(cluster: Cluster, images: string[]): Promise<void> {
  const name = cluster.context?.replace(/^kind-/, '') ?? 'kind';
  await run('kind', [
    'load',
    'docker-image',
    '--name',
    name,
    '--nodes',
    (await workersOf(cluster)).join(','),
    ...images,
  ]);
}
