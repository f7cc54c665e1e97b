import { DEFAULT_KEYS_KEPT } from '@tradewind/chassis/http/keys-kept.ts';
import { Option, type Command } from 'commander';
import { UNCERTAIN } from './terminal.ts';

/** The text of a command's help, apart from its options. */
export interface CommandHelp {
  summary: string;
  /** The full description. Default: the summary, as a sentence. */
  description?: string;
  /** Example command lines, without the leading `tradewind`. */
  examples: string[];
  /** The meaning of each exit code. The meaning of exit code 2 is added to every command. */
  exits: Record<number, string>;
  /** Whether the command asks the platform to change something. */
  changes?: true;
}

const FAILED_MEANING =
  'failed, and nothing changed: no platform is running, it refused the request, or the input is invalid; the error message says why';

const UNCERTAIN_MEANING =
  'outcome unknown: the change may have been made, wholly or in part; the error message says how to retry without making it twice';

/**
 * Adds a command with its help and the option `--json`.
 * @param usage its name and arguments, as `get <order>`.
 */
export function addCommand(
  parent: Command,
  usage: string,
  { summary, description, examples, exits, changes }: CommandHelp,
): Command {
  const codes = Object.entries({ 2: FAILED_MEANING, ...(changes && { [UNCERTAIN]: UNCERTAIN_MEANING }), ...exits }).map(
    ([code, meaning]) => `  ${code.padEnd(3)}  ${meaning}`,
  );
  return parent
    .command(usage)
    .summary(summary)
    .description(description ?? sentence(summary))
    .addOption(new Option('--json', 'print JSON'))
    .addHelpText('after', `\n${exampleLines(examples)}\n\nExit codes:\n${codes.join('\n')}`);
}

/**
 * Creates the option `--key` for a command that changes something.
 * @param without the help's text on what happens without the option
 */
export function idempotencyKeyOption(without: string): Option {
  return new Option(
    '--key <key>',
    `idempotency key; without one, ${without}. A key expires after ${DEFAULT_KEYS_KEPT}, or the service's IDEMPOTENCY_KEYS_KEPT, and a repeated call then takes effect again`,
  );
}

/** Adds a command that only groups subcommands. */
export function addCommandGroup(
  parent: Command,
  name: string,
  { summary, description, examples }: Omit<CommandHelp, 'exits' | 'changes'>,
): Command {
  return parent
    .command(name)
    .summary(summary)
    .description(description ?? sentence(summary))
    .addHelpText('after', `\n${exampleLines(examples)}`);
}

function exampleLines(examples: string[]): string {
  return ['Examples:', ...examples.map((example) => `  $ tradewind ${example}`)].join('\n');
}

function sentence(summary: string): string {
  return `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
}

/** Creates the option that names a tenant. @param what what the command does for that tenant. */
export function tenantOption(what: string): Option {
  return new Option('--tenant <id>', `in a system with tenants, ${what}`);
}

/** Creates the option that gives a customer's token roles of the system's own. */
export function rolesOption(): Option {
  const about = 'the roles of the user that --customer names, separated by commas. Default: customer';
  return new Option('--roles <names>', about).argParser((text) => text.split(',').map((role) => role.trim()));
}
