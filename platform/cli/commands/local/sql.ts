import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { findLocalStart } from './local-start.ts';

/** `tradewind local sql`: runs statements on the database of a service. */
export function sql(parent: Command, context: CommandContext): void {
  addCommand(parent, 'sql <service> [statement]', {
    summary: "open SQL on a service's database",
    description:
      'Runs the statement on the database of a service of the running `tradewind start`. Without one, it reads statements from the terminal or a pipe. ' +
      'Each ends with a semicolon at the end of a line. \\d lists the tables, and \\q leaves.',
    examples: ['local sql SERVICE', "local sql SERVICE 'select now()'", 'local sql SERVICE --url'],
    exits: { 0: 'done', 2: 'no `start` is running, or a statement has failed; those before it have run' },
  })
    .option('--url', 'only print the connection string, for psql or another client')
    .action(
      async (
        service: string,
        statement: string | undefined,
        options: { url?: true; json?: true },
        command: Command,
      ) => {
        const { databases } = findLocalStart(command, context);
        const { databaseName } = await import('@tradewind/core/services/access.ts');
        const url = new Map(Object.entries(databases)).get(databaseName(service));
        if (url === undefined)
          throw new UserError(`${service} has no database; these have one: ${Object.keys(databases).join(', ')}`);
        if (options.url) return writeResult(context, options.json, { url }, () => url);
        const { runSql } = await import('./sql-session.ts');
        return runSql({ url, service, statement, json: options.json }, context);
      },
    );
}
