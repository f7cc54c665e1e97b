import { readFileSync } from 'node:fs';
import { firstErrorOf } from '@tradewind/chassis/disposal.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { Command, CommanderError, Help, Option } from 'commander';
import { loadBuiltIns, type AddBuiltIn } from './built-in.ts';
import type { Edition } from './edition.ts';
import type { ExtensionDefinition } from './extension.ts';
import { topologies } from './installation/topology.ts';
import { MeantSystem, toUsersFault } from './meant-system.ts';
import { toSafeTerminal } from './safe-terminal.ts';
import { namesOf } from './system-names.ts';
import {
  UncertainOutcome,
  firstLine,
  linesOf,
  flushOutput,
  type CommandContext,
  UserError,
  type Terminal,
} from './terminal.ts';

/**
 * The built-in commands that a system's commands.ts can extend or replace. Other built-in commands do not load that
 * file, except for help and completion.
 */
const EXTENSIBLE = ['sagas', 'projections', 'dead-letters', 'workers', 'parked', 'events', 'import'];

const FAILED = 2;
const { version: VERSION } = JSON.parse(readFileSync(new URL('./package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/**
 * Runs one command, and reports any error in one line, or in one for each refusal.
 * @param ends called with the exit code as soon as it is known, before the command has ended.
 * @returns the exit code.
 */
export async function runProgram(
  edition: Edition,
  args: string[],
  given: Terminal,
  ends: (code: number) => void = () => undefined,
): Promise<number> {
  const terminal = toSafeTerminal(given);
  let code = 0;
  const exit = (value: number): void => {
    code = value;
    ends(value);
  };
  try {
    const program = await createProgram(edition, { ...terminal, args, exit });
    await program.parseAsync(withHelpLast(args), { from: 'user' });
    await flushOutput(terminal);
    return code;
  } catch (thrown) {
    const error = firstErrorOf(thrown);
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : FAILED;
    terminal.err(`tradewind: ${linesOf(error).map(escapeControls).join('\n')}`);
    return error instanceof UncertainOutcome ? error.exitCode : FAILED;
  }
}

const isHelpOption = (word: string) => word === '--help' || word === '-h';

/** Moves a leading `--help` to the end, so that `--help start` means `start --help`. */
function withHelpLast(args: string[]): string[] {
  const words = args.filter((word) => !isHelpOption(word));
  return words.length === args.length ? args : [...words, '--help'];
}

/**
 * Builds the program, worded for the current system. Commands and a user's files are loaded only as far as the
 * arguments need them, and an error in those files breaks only the commands that they add.
 * @throws UserError
 */
export async function createProgram(
  edition: Edition,
  given: Omit<CommandContext, 'edition' | 'system'>,
): Promise<Command> {
  const meant = new MeantSystem(edition, given.args, given.env);
  const system = { names: namesOf({ services: [], routes: [] }), manifest: () => meant.manifest() };
  const context: CommandContext = { ...given, edition, system };
  const { command } = meant;
  const builtIns = await loadBuiltIns(command, edition.lacks);
  const assemble = (extension: ExtensionDefinition = {}) => {
    const { keyName, fieldOptions } = extension;
    return assembleProgram({ ...context, system: { ...system, keyName, fieldOptions } }, extension, {
      builtIns,
      commands: edition.commands,
      hidden: !meant.isDefault,
    });
  };
  const warn = (error: unknown) => given.err(`tradewind: ${escapeControls(firstLine(error))}`);
  if (given.args.includes('--version')) return assemble();
  const explains = isExplanation(command, given.args);
  if (needsNames(meant, given.args))
    await meant.manifest().then((manifest) => (system.names = namesOf(manifest)), warn);
  const general = assemble();
  const isGeneral = general.commands.some((each) => each.name() === command);
  const isBuiltIn = isGeneral && !EXTENSIBLE.includes(command);
  keepJsonClean(given, isBuiltIn);
  if (isBuiltIn && !explains) return general;
  try {
    return assemble(await meant.extension());
  } catch (error) {
    const fault = error instanceof UserError ? error : await toUsersFault(error);
    if (!isGeneral && command !== 'help') throw fault;
    warn(fault);
    return general;
  }
}

/** A user's own command may print its result with `console.log`. Only built-in commands run as Jobs, which mark their errors. */
function keepJsonClean({ args, env, reserveOutput }: Terminal & { args: string[] }, isBuiltIn: boolean): void {
  if (args.includes('--json') && (isBuiltIn || env['MARK_ERRORS'])) reserveOutput?.();
}

/** The list of commands shows none of the system's names, so it does not load the system. */
function needsNames({ command, asksForOverview }: MeantSystem, args: string[]): boolean {
  return isExplanation(command, args) && !asksForOverview;
}

function isExplanation(command: string, args: string[]): boolean {
  return command === 'help' || command === 'completion' || args.some(isHelpOption);
}

function assembleProgram(
  context: CommandContext,
  extension: ExtensionDefinition,
  offered: { builtIns: AddBuiltIn[]; commands: Edition['commands']; hidden: boolean },
): Command {
  const program = createRoot(extension.examples);
  program.commandsGroup('Commands of this system:');
  for (const register of offered.commands) register(program, context);
  if (offered.hidden) hide(program);
  for (const register of extension.commands ?? []) register(program, context);
  program.commandsGroup('Commands:');
  for (const register of offered.builtIns) register(program, context, extension);
  program.helpCommand(true);
  redirectOutput(program, context);
  return program;
}

/** Leaves the commands that the program has so far out of its help and its completion. They still work. */
function hide(program: Command): void {
  const hidden = [...program.commands];
  program.configureHelp({
    visibleCommands: (command) => new Help().visibleCommands(command).filter((each) => !hidden.includes(each)),
  });
}

const EXAMPLES = {
  start: 'run the system on this machine',
  status: 'is all well?',
  routes: 'what can be called, with `tradewind call`',
  'ledger check --wait 60s': 'wait for work in flight, then check the invariants',
  '--topology kubernetes status': 'of the platform that kubectl reaches',
};

function createRoot(ownExamples: Record<string, string> = {}): Command {
  const examples = Object.entries({ ...ownExamples, ...EXAMPLES });
  const width = Math.max(...examples.map(([line]) => line.length));
  return new Command('tradewind')
    .description(
      'Runs a Tradewind platform on this machine, and talks to one that runs here or in a Kubernetes cluster.',
    )
    .version(VERSION, '--version', 'print the version')
    .option('--data <folder>', 'data folder of the platform (default: $DATA, or .tradewind)')
    .addOption(
      new Option(
        '--topology <name>',
        "where the platform runs. kind: the cluster of `make up`; kubernetes: kubectl's current cluster; environment: from within the cluster; database: by `serve`, on $DATABASE_URL (default: $TOPOLOGY; else this machine if it has a data folder; else $DATABASE_URL)",
      ).choices(topologies),
    )
    .option(
      '--context <name>',
      'context of the kubeconfig, if the platform is in a cluster (default: $CONTEXT, or the current one)',
    )
    .option('--namespace <name>', 'namespace of the platform in its cluster (default: $NAMESPACE, or tradewind)')
    .addHelpText(
      'after',
      `
Examples:
${examples.map(([line, meaning]) => `  $ tradewind ${line.padEnd(width)}  ${meaning}`).join('\n')}

Exit codes:
  0  done
  2  not done; the error message says why
  4  outcome unknown: the change may have been made; the error message says how to retry without making it twice
Commands that check something have further exit codes: see their help.`,
    );
}

/** Sends commander's output through the terminal, errors on one line, and keeps it from ending the process. */
function redirectOutput(command: Command, { out, err }: Pick<CommandContext, 'out' | 'err'>): void {
  const missing = `tradewind: say what to do: ${command.commands.map((each) => each.name()).join(', ')}`;
  command.exitOverride().configureOutput({
    writeOut: (text) => out(text.trimEnd()),
    writeErr: (text) => {
      if (!command.parent) err(text.trimEnd());
      // commander prints the whole help when a subcommand is missing; a one-line error replaces it.
      else if (text.startsWith('Usage:')) err(missing);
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
