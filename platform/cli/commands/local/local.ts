import type { Command } from 'commander';
import { addCommandGroup } from '../../command-help.ts';
import type { CommandContext } from '../../terminal.ts';
import { fill } from './fill.ts';
import { reset } from './reset.ts';
import { sql } from './sql.ts';
import { trace } from './trace.ts';

/** `tradewind local`: the commands for the data of `tradewind start`. */
export function local(program: Command, context: CommandContext): void {
  const group = addCommandGroup(program, 'local', {
    summary: 'query, fill or reset the data of `start` on this machine',
    description:
      'Works on the data folder of `tradewind start`. These commands reach no other platform, whatever DATABASE_URL says.',
    examples: ['local sql SERVICE', 'local fill', 'local reset'],
  });
  for (const add of [sql, fill, reset, trace]) add(group, context);
}
