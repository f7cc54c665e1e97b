import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { chooseSystemFile, loadSystemAt, systemFileOf } from '../system-file.ts';
import { formatTable } from '../table.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

/** `tradewind outline`: describes a system as its files declare it. */
export function outline(program: Command, context: CommandContext): void {
  addCommand(program, 'outline [file]', {
    summary: 'list the services of a system, with their parts',
    description:
      'Describes the system that the file declares, or else that of ./system.ts. Nothing needs to run. ' +
      'With --json it also has the messages, the routes, the steps of each saga, and who sends what to whom.',
    examples: ['outline', 'outline --json | jq .sagas'],
    exits: { 0: 'described' },
  }).action(async (given: string | undefined, { json }: { json?: true }) => {
    const file = (given && chooseSystemFile(given)) || systemFileOf(undefined, context.edition);
    const system = await loadSystemAt(file, context.edition);
    const found = (await import('@tradewind/core/systems/runtime/outline.ts')).outlineOf(system);
    const rows = found.services.flatMap(({ name: service, parts }) =>
      parts.length === 0 ? [[service]] : parts.map(({ kind, name }) => [service, kind, name]),
    );
    writeResult(context, json, found, () => formatTable(['SERVICE', 'KIND', 'PART'], rows));
  });
}
