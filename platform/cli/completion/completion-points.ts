import type { Command, Option } from 'commander';
import type { Suggesting } from './suggest.ts';

/** The completions that are possible after a given sequence of commands. */
export interface CompletionPoint {
  /** The commands that lead here, each after a space, such as ` orders list`; empty at the top level. */
  path: string;
  commands: CompletionWord[];
  options: CompletionWord[];
  /** Values that an option of a fixed choice takes, by option. */
  choices: Record<string, string[]>;
  /** Options that take any value. */
  valued: string[];
}

export interface CompletionWord {
  word: string;
  summary: string;
}

type CompletionOptions = Pick<CompletionPoint, 'options' | 'choices' | 'valued'>;

/**
 * Lists a completion point for every command in the tree. A command's options are also offered after its subcommands.
 */
export function listCompletionPoints(
  command: Command,
  path = '',
  inherited: CompletionOptions = { options: [], choices: {}, valued: [] },
): CompletionPoint[] {
  const here = mergeOptions(inherited, command);
  const visible = command.createHelp().visibleCommands(command);
  const shown = command.commands.filter((child) => visible.includes(child));
  const children = shown.map((child) => ({ word: child.name(), summary: child.summary() }));
  const values = valuesOf(command.registeredArguments[0]).map((word) => ({ word, summary: '' }));
  return [
    { path, commands: [...children, ...values], ...here },
    ...shown.flatMap((child) => listCompletionPoints(child, `${path} ${child.name()}`, here)),
  ];
}

function mergeOptions({ options, choices, valued }: CompletionOptions, command: Command): CompletionOptions {
  const own = command.createHelp().visibleOptions(command);
  const taking = own.filter((option) => option.required || option.optional);
  const chosen = taking
    .flatMap((option) => namesOf(option).map((name) => [name, valuesOf(option)] as const))
    .filter(([, values]) => values.length > 0);
  return {
    options: [
      ...own.map(({ long, description }) => ({ word: long ?? '', summary: description })),
      ...options.filter(({ word }) => word !== '--help'),
    ],
    choices: { ...choices, ...Object.fromEntries(chosen) },
    valued: [...taking.filter((option) => valuesOf(option).length === 0).flatMap(namesOf), ...valued],
  };
}

function valuesOf(taking: Suggesting | undefined): string[] {
  return taking?.argChoices ?? taking?.suggestions ?? [];
}

function namesOf({ long, short }: Option): string[] {
  return [long, short].filter((name) => typeof name === 'string');
}
