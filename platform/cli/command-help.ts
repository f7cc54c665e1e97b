import { DEFAULT_KEYS_KEPT } from '@tradewind/chassis/http/idempotency.ts';
import { Option, type Command } from 'commander';
import { UNCERTAIN } from './terminal.ts';

/** What the help of a command says besides its options. */
export interface CommandHelp {
  summary: string;
  /** Default: the summary, as a sentence. */
  description?: string;
  /** Without `tradewind` before each. */
  examples: string[];
  /** What each exit code means; 2 is said for all. */
  exits: Record<number, string>;
  /** Whether it asks the platform to change something. */
  changes?: true;
}

const FAILED_MEANING =
  'not done, and nothing changed: no platform is running there, or it refused, or the input does not fit; one line says why';

const UNCERTAIN_MEANING =
  'no certain answer came, so that it may have been done, or in part; one line says how to ask again without doing it twice';

/** A command that does something. @param usage its name and arguments, as `get <order>`. */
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

/** The idempotency key of a command that changes something. @param without what becomes of it where it is left out */
export function idempotencyKeyOption(without: string): Option {
  return new Option(
    '--key <key>',
    `idempotency key; left out, ${without}. A key is forgotten after ${DEFAULT_KEYS_KEPT}, or the service's IDEMPOTENCY_KEYS_KEPT, and then acts again`,
  );
}

/** A command that only holds others. */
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
