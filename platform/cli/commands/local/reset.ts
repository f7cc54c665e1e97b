import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { writeResult, type CommandContext } from '../../terminal.ts';
import { findStartFolder } from './local-start.ts';

/** `tradewind local reset`: lets the next start begin without data. */
export function reset(parent: Command, context: CommandContext): void {
  addCommand(parent, 'reset', {
    summary: 'let the next start begin without data',
    description:
      'Empties the data folder of a stopped `tradewind start`. The former data stays in its folder before-reset until the next reset. Tokens and the link to the console stay valid.',
    examples: ['local reset', 'local reset --data ./mine'],
    exits: { 0: 'the folder has no data' },
  }).action(async ({ json }: { json?: true }, command: Command) => {
    const folder = findStartFolder(command, context);
    const former = await (await import('@tradewind/run/start/reset.ts')).resetData(folder, context.err);
    writeResult(context, json, { folder, former: former ?? null }, () =>
      former
        ? `The next start begins without data. The former data is in ${former} until the next reset.`
        : `${folder} has no data of \`tradewind start\`.`,
    );
  });
}
