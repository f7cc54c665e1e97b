import { readFileSync } from 'node:fs';
import { Command, CommanderError, Option } from 'commander';
import { asyncApi } from './commands/asyncapi.ts';
import { completion } from './commands/completion.ts';
import { customers } from './commands/customers.ts';
import { deadLetters } from './commands/dead-letters.ts';
import { events } from './commands/events.ts';
import { ledger } from './commands/ledger.ts';
import { logLevel } from './commands/log-level.ts';
import { orders } from './commands/orders/orders.ts';
import { parked } from './commands/parked.ts';
import { products } from './commands/products.ts';
import { projections } from './commands/projections/projections.ts';
import { sagas } from './commands/sagas.ts';
import { newProject } from './commands/new.ts';
import { start } from './commands/start.ts';
import { status } from './commands/status.ts';
import { runTests } from './commands/test.ts';
import { token } from './commands/token.ts';
import { topologies } from './target.ts';
import {
  UncertainOutcome,
  firstLine,
  flushOutput,
  type CommandContext,
  type Edition,
  type Terminal,
} from './terminal.ts';

const commands = [
  newProject,
  start,
  runTests,
  status,
  orders,
  customers,
  products,
  sagas,
  projections,
  deadLetters,
  parked,
  events,
  ledger,
  logLevel,
  token,
  asyncApi,
  completion,
];

const FAILED = 2;
const { version: VERSION } = JSON.parse(readFileSync(new URL('./package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/** Runs one command. Whatever goes wrong is one line. @param ends told of the exit code before the command has ended. @returns the exit code. */
export async function runProgram(
  edition: Edition,
  args: string[],
  terminal: Terminal,
  ends: (code: number) => void = () => undefined,
): Promise<number> {
  let code = 0;
  const exit = (value: number): void => {
    code = value;
    ends(value);
  };
  const program = createProgram({ ...terminal, edition, args, exit });
  try {
    await program.parseAsync(withHelpLast(args), { from: 'user' });
    await flushOutput(terminal);
    return code;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : FAILED;
    terminal.err(`tradewind: ${firstLine(error)}`);
    return error instanceof UncertainOutcome ? error.exitCode : FAILED;
  }
}

/** `--help start` asks for the same as `start --help`. */
function withHelpLast(args: string[]): string[] {
  const words = args.filter((word) => word !== '--help' && word !== '-h');
  return words.length === args.length ? args : [...words, '--help'];
}

/** All commands, for `context`. */
export function createProgram(context: CommandContext): Command {
  const program = new Command('tradewind')
    .description(
      'Runs a Tradewind platform on this machine, and talks to one that runs here or in a Kubernetes cluster.',
    )
    .version(VERSION, '--version', 'print the version')
    .option('--data <folder>', 'data folder of the platform (default: $DATA, or .tradewind)')
    .addOption(
      new Option(
        '--topology <name>',
        "kind: the cluster of `make up`; kubernetes: kubectl's; environment: from within it (default: $TOPOLOGY, or on this machine)",
      ).choices(topologies),
    )
    .option(
      '--context <name>',
      'of the kubeconfig, where the platform is in a cluster (default: $CONTEXT, or the current one)',
    )
    .option('--namespace <name>', 'of the platform in its cluster (default: $NAMESPACE, or tradewind)')
    .addHelpText(
      'after',
      `
Examples:
  $ tradewind demo                                                    2,000 orders, the ledger's verdict, and a console to look at
  $ tradewind status                                                  is all well?
  $ tradewind orders place --customer c-0001 --line p-0001:2 --watch  place an order and follow it
  $ tradewind orders import history.csv --speed max                   replay your own order history
  $ tradewind ledger check --wait 60s                                 wait for what is in flight, then check the books
  $ tradewind --topology kubernetes status                            of the platform that kubectl reaches

Exit codes:
  0  done
  2  not done; one line says why
  4  no certain answer came: it may have been done; one line says how to ask again without doing it twice
Commands that judge add their own: see their help.`,
    );
  for (const register of [...context.edition.commands, ...commands]) register(program, context);
  redirectOutput(program, context);
  return program;
}

/** Sends commander's output through the terminal, errors on one line, and keeps it from ending the process. */
function redirectOutput(command: Command, { out, err }: Pick<CommandContext, 'out' | 'err'>): void {
  const missing = `tradewind: say what to do: ${command.commands.map((each) => each.name()).join(', ')}`;
  command.exitOverride().configureOutput({
    writeOut: (text) => out(text.trimEnd()),
    writeErr: (text) => {
      if (!command.parent) err(text.trimEnd());
      else if (text.startsWith('Usage:')) err(missing); // the help of a command that lacks a further word, and then what we added to it
    },
    outputError: (text) =>
      err(
        `tradewind: ${text
          .replace(/^error: /, '')
          .trimEnd()
          .replaceAll('\n', ' ')}`,
      ),
  });
  for (const each of command.commands) redirectOutput(each, { out, err });
}
