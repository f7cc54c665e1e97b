import type { PublishSettings } from '@tradewind/deploy/publish.ts';
import { InvalidArgumentError, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { writeResult, type CommandContext } from '../terminal.ts';
import { loadOwnProject, refreshFiles } from './generate.ts';

type Options = Omit<PublishSettings, 'say'> & { json?: true };

const USUAL_PLATFORM = 'linux/amd64';

const matching = (pattern: RegExp, cure: string) => (given: string) => {
  if (!pattern.test(given)) throw new InvalidArgumentError(cure);
  return given;
};
export const parsePlatform = matching(
  /^linux(\/\w+){1,2}(,linux(\/\w+){1,2})*$/,
  'Write linux/amd64, linux/arm64, or both with a comma.',
);
const parseTag = matching(/^\w[\w.-]{0,127}$/, 'A tag has up to 128 letters, digits, dots, hyphens and underscores.');
const parseRegistry = matching(
  /^[a-z\d][a-z\d.-]*(:\d+)?(\/[a-z\d._-]+)*\/?$/,
  'Write a host and a path in lower case, such as registry.example.org/team.',
);

export function appendFile(file: string, files: string[] = []): string[] {
  return [...files, file];
}

/** `tradewind images`: the part of a deployment that a pipeline does for Argo CD or Flux. */
export function images(program: Command, context: CommandContext): void {
  addCommand(program, 'images [file]', {
    summary: "build and push a system's images, and write their tags to a file of values",
    description:
      'Generates the files of the system, builds and pushes an image if sources have changed, and writes deploy/images.yaml for you to commit. ' +
      'Only the services whose sources have changed get a new tag. It needs Docker, and no cluster.',
    examples: ['images --registry registry.example.org/team', 'images --platform linux/arm64 --tag 1.4.0'],
    exits: { 0: 'deploy/images.yaml is up to date' },
  })
    .option('--registry <prefix>', 'where to push (default: global.image.registry of your values)', parseRegistry)
    .option(
      '--platform <platforms>',
      `the platform of your nodes (default: ${USUAL_PLATFORM}; with --no-push, this machine's)`,
      parsePlatform,
    )
    .option('--tag <tag>', 'the tag of new images (default: the time)', parseTag)
    .option(
      '--values <file>',
      'a further file of Helm values, which may name the registry; can be repeated',
      appendFile,
    )
    .option('--all', 'give every service a new image, as for a new base image')
    .option('--no-push', 'leave the images in Docker, for you to push or load')
    .action(async (given: string | undefined, options: Options) => {
      const project = await loadOwnProject(given);
      await refreshFiles(project, context);
      const { publishImages } = await import('@tradewind/deploy/publish.ts');
      const platform = options.platform ?? (options.push ? USUAL_PLATFORM : undefined);
      const done = await publishImages(project, { ...options, platform, say: context.err });
      writeResult(context, options.json, done, () =>
        done.images.length === 0 ? `${done.file} is up to date.` : `${done.file} names ${done.images.join(', ')}.`,
      );
    });
}
