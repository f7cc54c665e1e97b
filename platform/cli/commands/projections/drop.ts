import type { Command } from 'commander';
import { withApi } from '../../api.ts';
import { addCommand } from '../../command-help.ts';
import { UserError, type CommandContext } from '../../terminal.ts';
import type { Projection, Projections } from './projection.ts';
import type { Rebuild } from './rebuild-state.ts';

export function discard(parent: Command, context: CommandContext, projections: Projections): void {
  addCommand(parent, 'discard', {
    summary: 'stop a rebuild, or reject its result, and drop the new generation',
    examples: [`projections discard ${projections.example}`],
    changes: true,
    exits: { 0: 'the new generation is being dropped, or there was none' },
  })
    .addArgument(projections.argument())
    .action((given: string, { json }: { json?: true }, command: Command) =>
      withApi(command, context, (api) =>
        projections.runOn(api, { given, json }, async (projection) => {
          const { path } = withGenerations(projection);
          const value = await api.request<Rebuild>({ method: 'DELETE', path: `${path}/rebuild` });
          const isDropped = value.state === 'discarding';
          return { value, text: isDropped ? 'The new generation is being dropped.' : 'There is no new generation.' };
        }),
      ),
    );
}

export function dropOld(parent: Command, context: CommandContext, projections: Projections): void {
  addCommand(parent, 'drop-old', {
    summary: 'drop the generation that was live before the last switch',
    description:
      'Drops the generation that was live before the last switch. That frees its disk space, and you cannot go back to it. The next switch would drop it too. For a view, it also drops the versions that no longer run.',
    examples: [`projections drop-old ${projections.example}`],
    changes: true,
    exits: { 0: 'the earlier generation is gone, or there was none' },
  })
    .addArgument(projections.argument())
    .action((given: string, { json }: { json?: true }, command: Command) =>
      withApi(command, context, (api) =>
        projections.runOn(api, { given, json }, async (projection) => {
          const { name, path } = withGenerations(projection);
          await api.request({ method: 'DELETE', path: `${path}/retired` });
          const text = `The earlier generation of ${name} is gone: there is no way back to it.`;
          return { value: { projection: name, retired: false }, text };
        }),
      ),
    );
}

function withGenerations(found: Projection): Projection {
  if (found.isInPlace)
    throw new UserError(`${found.name} fills your own tables in place, so it has no other generation to drop`);
  return found;
}
