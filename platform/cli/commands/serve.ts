import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { findSystemFile, requireSystemFile, loadSystemAt } from '../system-file.ts';
import { UncertainOutcome, UserError, writeResult, type CommandContext } from '../terminal.ts';
import { portOption, withOverrides } from './start.ts';

interface Options {
  port?: number;
  migrateOnly?: true;
  json?: true;
}

/** The exit code after which a host should start the process again. */
const TRY_AGAIN = 1;

/** `tradewind serve`: runs a system in production, on one PostgreSQL. */
export function serve(program: Command, context: CommandContext): void {
  addCommand(program, 'serve [file]', {
    summary: 'run a system in production, on one PostgreSQL',
    description:
      'Migrates the database of DATABASE_URL, and runs every service and the gateway in this process until SIGTERM. Any number of these processes may run at once. ' +
      'The system is the one that the file declares, or else ./system.ts (.mts, .js, .mjs), or else TRADEWIND_SYSTEM. docs/operate/serve.md lists the variables.',
    examples: ['serve', 'serve hotel/system.ts --port 3000', 'serve --migrate-only'],
    exits: {
      0: 'the process was stopped by a signal, or has migrated',
      [TRY_AGAIN]:
        'the database did not answer, a call of a worker hung, or the stop took too long; another start may help',
    },
  })
    .addOption(portOption())
    .option('--migrate-only', 'bring the tables up to date, and start nothing')
    .action(async (given: string | undefined, _: object, command: Command) => {
      const file = chooseFile(given, context);
      await run(file, command.optsWithGlobals<Options>(), context).catch(async (cause: unknown) => {
        const { describeFault } = await import('@tradewind/run/loader/faults/describe-fault.ts');
        const line = describeFault(cause);
        throw asRecord(cause)['canRetry'] ? new UncertainOutcome(line, TRY_AGAIN) : new UserError(line, { cause });
      });
    });
}

/** The folder's own file comes before `TRADEWIND_SYSTEM`, which may be set only for the commands that check several teams. */
function chooseFile(given: string | undefined, { env, err }: CommandContext): string {
  const named = env['TRADEWIND_SYSTEM'] || undefined;
  const file = requireSystemFile(given ?? findSystemFile('.') ?? named);
  if (given === undefined && named && ![file, path.dirname(file)].includes(path.resolve(named)))
    err(`tradewind: serving ${file}, and not ${named} of TRADEWIND_SYSTEM: name a file after serve to choose`);
  return file;
}

async function run(file: string, { port, migrateOnly, json }: Options, context: CommandContext): Promise<void> {
  const signal = context.interrupted();
  const env = withOverrides(context.env, { PORT: port });
  // These modules are slow to load, so they are imported lazily to keep `--help` fast.
  const alsoCheck = async (loaded: System) =>
    (await import('@tradewind/run/serve/check-variables.ts')).checkVariables(loaded, env);
  const system = await loadSystemAt(file, context.edition, migrateOnly ? {} : { alsoCheck });
  if (migrateOnly) {
    await (await import('@tradewind/run/serve/migrate.ts')).migrateSystem(system, env, signal);
    return writeResult(context, json, { migrated: system.name }, () => `The tables of ${system.name} are up to date.`);
  }
  const { serveSystem } = await import('@tradewind/run/serve/serve.ts');
  const replacing = new AbortController();
  await serveSystem(system, env, {
    signal: AbortSignal.any([signal, replacing.signal]),
    replaceProcess: (reason) => replacing.abort(reason),
    onReady: (gateway) => json && writeResult(context, json, { gateway }, () => ''),
    onOverdue() {
      context.err('tradewind: not stopped within STOP_WITHIN_MS: a request, a handler or a close does not return');
      process.exit(TRY_AGAIN);
    },
  });
  if (!replacing.signal.aborted) return;
  context.err(`tradewind: ${String(replacing.signal.reason)}`);
  // The call that hangs may keep the process alive.
  process.exit(TRY_AGAIN);
}
