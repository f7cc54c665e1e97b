import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import type { CommandContext } from '../../terminal.ts';
import { addImportOptions, type ImportOptions } from './options.ts';

/** `tradewind import`: sends each row of a file through a route, once. */
export function importFile(program: Command, context: CommandContext): void {
  // A system's own command `import` takes the place of this one.
  if (program.commands.some((each) => [each.name(), ...each.aliases()].includes('import'))) return;
  const command = addCommand(program, 'import', {
    summary: 'send each row of a file through a route',
    description:
      "Sends one request for each row of a CSV, .xlsx or NDJSON file, and names the rows that were refused. Cells get their types from the route's schema. " +
      'A journal on this machine records what was sent, so the same command can be run again, and no row takes effect twice.',
    examples: [
      'import customers.csv /customers --dry-run',
      "import prices.csv '/rooms/{roomId}/price' --column roomId=Number --set price.currency=EUR",
      'import customers.ndjson /customers --tenant north',
    ],
    changes: true,
    exits: {
      0: 'every row is imported; with --dry-run, every row fits the schema',
      1: 'some rows were refused, or were moved or removed after they were sent, and the others are imported unless it is a dry run',
      130: 'interrupted; the same command goes on',
    },
  })
    .argument('<file>', 'a table with a header line, or one JSON object on each line')
    .argument('<path>', 'path of the route; each row fills in the parameters that are left in braces');
  addImportOptions(command).action(async (file: string, path: string, options: ImportOptions) => {
    const { runImport } = await import('./run.ts');
    await runImport(program, context, { file, path, ...options });
  });
}
