import type { Command, Option } from 'commander';
import type { Suggesting } from './suggest.ts';

/** What can follow on the command line after some words of it. */
export interface CompletionPoint {
  /** Commands that lead here, each after a space: ` orders list`; empty at the beginning. */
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

/** Every place in a tree of commands; options of a command can be given after its sub-commands as well. */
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
