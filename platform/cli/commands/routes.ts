import { partsIn } from '@tradewind/console/system-parts.ts';
import type { Command } from 'commander';
import { withApi } from '../api.ts';
import { addCommand } from '../command-help.ts';
import { formatCount } from '../number-format.ts';
import { fetchRoutes, type ServedRoute } from '../served-routes.ts';
import { formatTable } from '../table.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

/** `tradewind routes`: lists the public routes of the running system. */
export function routes(program: Command, context: CommandContext): void {
  addCommand(program, 'routes', {
    summary: 'list the routes of the running system, for `call`',
    description:
      'Lists the public routes with the fields of their body or query. Those in brackets may be left out. The whole API is at /docs of the gateway.',
    examples: ['routes', 'routes --all', "routes --json | jq -r '.[].path'"],
    exits: { 0: 'listed' },
  })
    .option(
      '--all',
      'also list the routes for operators and listeners, under /sagas, /views, /parked, /dead-letters, /worker-states, /schedule-states, /log and /personal-data',
    )
    .action(({ all, json }: { all?: true; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        const served = await fetchRoutes(api);
        const { isGenerated } = partsIn(served);
        const listed = served.filter((route) => all || !isGenerated(route));
        const hidden = served.length - listed.length;
        writeResult(context, json, listed, () => {
          const table = formatTable(['METHOD', 'PATH', 'FIELDS', 'SUMMARY'], listed.map(toRow));
          return hidden === 0
            ? table
            : `${table}\n\n--all adds ${formatCount(hidden, 'route')} for operators and listeners.`;
        });
      }),
    );
}

function toRow({ method, path, fields, summary }: ServedRoute): string[] {
  return [method, path, fields.map(({ name, required }) => (required ? name : `[${name}]`)).join(' '), summary];
}
