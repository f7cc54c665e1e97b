import path from 'node:path';
import { createProject } from '@tradewind/deploy/new-project/create-project.ts';
import { findDependency, parseDependency } from '@tradewind/deploy/new-project/dependency.ts';
import { findManager } from '@tradewind/deploy/new-project/manager.ts';
import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { quoteIfNeeded } from '@tradewind/run/os/shell-quote.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  name?: string;
  from?: string;
  json?: true;
}

const ROOT = path.resolve(import.meta.dirname, '../../..');

/** `tradewind new`: writes a project to begin with. */
export function newProject(program: Command, context: CommandContext): void {
  addCommand(program, 'new <folder>', {
    summary: 'write a small working project',
    description:
      'Writes a system of two services, with tests, a workload, an invariant and a README, into a new or empty folder. ' +
      'The project depends on Tradewind as this command was installed: by its version in a registry, a copy of its tarball, its git URL, or a link to its clone.',
    examples: ['new hotel', 'new . --name hotel', 'new hotel --from ./tradewind.tgz'],
    exits: { 0: 'written' },
  })
    .option('--name <name>', "name of the package and the system (default: the folder's)")
    .option(
      '--from <source>',
      'the tarball, git URL or clone of Tradewind to depend on (default: that of this command)',
    )
    .action((folder: string, { name, from, json }: Options) => {
      const dependency = from === undefined ? findDependency(ROOT) : parseDependency(from);
      const manager = findManager(context.env['npm_config_user_agent']);
      const project = createProject(folder, dependency, name, manager);
      const place = quoteIfNeeded(folder.startsWith('-') ? project.folder : folder);
      writeResult(context, json, project, () =>
        [
          `Wrote the system ${project.name}, which takes Tradewind from ${project.tradewind}. Next:`,
          '',
          ...(project.folder === process.cwd() ? [] : [`  cd ${place}`]),
          `  ${manager.name} install`,
          `  ${manager.name} test`,
          `  ${manager.exec} tradewind simulate --seeds 200`,
          `  ${manager.name} start`,
          '',
          'README.md explains the files, and leads to the tutorial.',
        ].join('\n'),
      );
    });
}
