import type { Command } from 'commander';
import { addCommandGroup } from '../../command-help.ts';
import type { ExtensionDefinition } from '../../extension.ts';
import type { CommandContext } from '../../terminal.ts';
import { list } from './list.ts';
import { discard, dropOld } from './drop.ts';
import { Projections } from './projection.ts';
import { rebuild, rollback, switchTo } from './rebuild.ts';

/** `tradewind projections`: lists views, rebuilds them, and switches between their generations. */
export function projections(program: Command, context: CommandContext, extension: ExtensionDefinition): void {
  const all = new Projections(context, extension.projections ?? []);
  const parent = addCommandGroup(program, 'projections', {
    summary: 'show how far views are behind the log, rebuild them, and undo a rebuild',
    examples: [
      'projections list',
      `projections rebuild ${all.example}`,
      `projections switch ${all.example} --accept-differences`,
      `projections rollback ${all.example}`,
    ],
  });
  for (const add of [list, rebuild, switchTo, rollback, discard, dropOld]) add(parent, context, all);
}
