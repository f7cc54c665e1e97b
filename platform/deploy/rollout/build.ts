import type { Project } from '../project.ts';
import type { Say } from './cluster.ts';
import type { RolloutPlan } from './plan.ts';
import { runProgram, type ProgramFailed } from './programs.ts';

const BUILD_LINES_SHOWN = 30;

export interface BuildSettings {
  registry: string;
  tag: string;
  /** Docker's name of a platform, or several with commas. Default: that of the Docker engine. */
  platform: string | undefined;
  push: boolean;
  say: Say;
  signal?: AbortSignal | undefined;
}

export function tagOfNow(): string {
  return new Date().toISOString().replaceAll(/[-:]|\..*/g, '');
}

/**
 * Builds the planned images, and pushes them if the settings say so.
 * @returns their names.
 */
export async function buildImages(
  { root }: Project,
  { builds, pins }: RolloutPlan,
  { registry, tag, platform, push, say, signal }: BuildSettings,
): Promise<string[]> {
  // Docker's classic store cannot hold an image for several platforms, so the builder pushes that one itself.
  const builderPushes = push && platform?.includes(',');
  const command = [
    ...(builderPushes ? ['buildx', 'build', '--push'] : ['build']),
    ...(platform === undefined ? [] : ['--platform', platform]),
  ];
  const ofOurs = 'tradewind-operator' in pins ? [] : ['--build-arg', 'OPERATOR_PACKAGES='];
  const images = builds.map((image) => ({ ...image, name: `${registry}${image.repository}:${tag}` }));
  for (const { name, dockerfile, context } of images) {
    say(`Building ${name}`);
    const [more, folder] = context === undefined ? [ofOurs, '.'] : [[], context];
    const args = [...command, ...more, '--progress', 'plain', '--tag', name, '--file', dockerfile, folder];
    await runProgram('docker', args, { cwd: root, signal, env: { DOCKER_BUILDKIT: '1' } }).catch(
      (error: ProgramFailed) => {
        if (error.output) say(error.output.trimEnd().split('\n').slice(-BUILD_LINES_SHOWN).join('\n'));
        if (platform === undefined || !error.output.includes('exec format error')) throw error;
        throw new Error(`this Docker cannot run programs of ${platform}: give it QEMU, or build on such a machine`);
      },
    );
    if (!push || builderPushes) continue;
    say(`Pushing ${name}`);
    await runProgram('docker', ['push', name], { signal });
  }
  return images.map(({ name }) => name);
}
