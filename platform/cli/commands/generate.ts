import type { Generated } from '@tradewind/deploy/generate.ts';
import type { Project } from '@tradewind/deploy/project.ts';
import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { requireSystemFile } from '../system-file.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  check?: true;
  force?: true;
  pack: boolean;
  json?: true;
}

/** `tradewind generate`: writes a system's Dockerfile, Helm chart, skaffold.yaml and kind configuration. */
export function generate(program: Command, context: CommandContext): void {
  addCommand(program, 'generate [file]', {
    summary: "write a system's Dockerfile, Helm chart, skaffold.yaml and kind configuration",
    description:
      'Derives all that a cluster needs from the system that the file declares, or else ./system.ts. ' +
      'It never changes your values, and leaves a Dockerfile, skaffold.yaml or kind-config.yaml alone once you have edited it.',
    examples: ['generate', 'generate --check'],
    exits: { 0: 'the files are up to date', 1: 'with --check: a file is stale' },
  })
    .option('--check', 'write nothing, and name each file that is stale')
    .option('--force', 'drop your edits of generated files; your values stay')
    .option('--no-pack', 'do not pack Tradewind for the image again, which takes most of the time')
    .action(async (given: string | undefined, { check, force, pack, json }: Options) => {
      const project = await loadOwnProject(given);
      const generator = await import('@tradewind/deploy/generate.ts');
      const result = generator.generate(project, { check, force });
      if (!check && pack) await generator.packToolkit(project);
      warnOfOutdated(result, context);
      const lines = shorten(project, result.written).map((file) => (check ? `${file} is stale` : file));
      writeResult(context, json, result, () => lines.join('\n') || 'The files are up to date.');
      if (check && lines.length > 0) context.exit(1);
    });
}

/**
 * Loads the project of the given system file, or of the current folder.
 * @throws UserError
 */
export async function loadOwnProject(given: string | undefined): Promise<Project> {
  const file = requireSystemFile(given);
  // This module is slow to load, so it is imported lazily to keep `--help` fast.
  return (await import('@tradewind/deploy/project.ts')).loadProject(file);
}

/** Brings the generated files up to date for another command, and names those that it wrote. */
export async function refreshFiles(project: Project, context: CommandContext): Promise<void> {
  const generated = (await import('@tradewind/deploy/generate.ts')).generate(project);
  if (generated.written.length > 0) context.err(`Wrote ${shorten(project, generated.written).join(', ')}`);
  warnOfOutdated(generated, context);
}

/** Names the many files of Tradewind's own charts by their folder. */
function shorten({ chart }: Project, files: string[]): string[] {
  const folder = `${chart}/charts/`;
  return [...new Set(files.map((file) => (file.startsWith(folder) ? folder : file)))];
}

function warnOfOutdated({ outdated, warnings }: Generated, { err }: CommandContext): void {
  for (const line of warnings) err(line);
  for (const file of outdated) err(`${file} has your edits, so it was not updated: remove it to have it written anew`);
}
