import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import type { Installation } from './installation.ts';

export const CHECKOUT = path.join(import.meta.dirname, '../../..');

interface Recipe {
  image: string;
  dockerfile: string;
  /** The folder with the source. */
  context: string;
}

/** Builds an image, which Docker forgets at the end of the experiment. @throws Error with docker's message */
export async function build({ undo, signal }: Installation, { image, dockerfile, context }: Recipe): Promise<void> {
  await promisify(execFile)('docker', ['build', '--quiet', '--tag', image, '--file', dockerfile, context], {
    env: { ...process.env, DOCKER_BUILDKIT: '1' },
    signal,
  });
  undo.defer(async () => void (await docker('image', 'rm', image).catch(() => undefined)));
}
