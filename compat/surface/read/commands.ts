import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Json } from '@tradewind/evolution/json.ts';
import type { ProbedCommand, ProbedOption } from '../probes/commander.ts';
import { withProbe } from '../probes/probe.ts';
import type { Fact, Facts } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

/** Returns the program that npm installs as `tradewind`. */
export function findCommandLine(tree: Tree): string {
  const { bin } = JSON.parse(tree.read('package.json')) as { bin: { tradewind: string } };
  return tree.path(bin.tradewind);
}

/** Commands, arguments and flags as the command line declares them, and the exit codes that each help names. */
export async function readCommands(tree: Tree): Promise<Facts> {
  const output = path.join(tree.bed.folder, 'commands.json');
  await tree.with(withProbe('commander', output)).run(findCommandLine(tree));
  return describeCommand(JSON.parse(readFileSync(output, 'utf8')) as ProbedCommand, []);
}

function describeCommand(command: ProbedCommand, parents: string[]): Facts {
  const words = [...parents, command.name];
  const subject = words.join(' ');
  const exits = command.help.split('\nExit codes:\n')[1]?.match(/(?<=^ +)\d+(?= {2})/gm) ?? [];
  const facts: Facts = { [subject]: { exits: exits.map(Number), aliases: command.aliases } };
  for (const option of command.options)
    facts[`${subject} ${option.long ?? option.short}`] = describeOption(subject, option);
  for (const [index, { required, variadic, argChoices, defaultValue }] of command.arguments.entries())
    facts[`${subject} argument ${index + 1}`] = {
      choices: argChoices,
      default: defaultValue as Json | undefined,
      ...(variadic && { variadic }),
      ...(required && { requiredBy: subject }),
    };
  return Object.assign(facts, ...command.commands.map((each) => describeCommand(each, words))) as Facts;
}

function describeOption(command: string, option: ProbedOption): Fact {
  // A default that the command's own code applies appears only in the help, as `(default: X)`. It is recorded if X is
  // one word; more words are prose.
  const told = /\(default: ([\w.-]+)\)/.exec(option.description)?.[1];
  return {
    takesValue: option.required || option.optional,
    short: option.short,
    choices: option.argChoices,
    default: option.defaultValue === undefined ? told : String(option.defaultValue),
    ...(option.variadic && { variadic: true }),
    ...(option.mandatory && option.defaultValue === undefined && { requiredBy: command }),
  };
}
