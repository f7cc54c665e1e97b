import { Argument, type Command } from 'commander';
import { bashCompletion } from '../completion/bash.ts';
import { listCompletionPoints } from '../completion/completion-points.ts';
import { zshCompletion } from '../completion/zsh.ts';
import { addCommand } from '../command-help.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion };

/** `tradewind completion`: a script made from the commands as they are. */
export function completion(program: Command, context: CommandContext): void {
  addCommand(program, 'completion', {
    summary: 'print a completion script for your shell',
    description:
      'Prints a script that completes commands, options, choices, and the names in the system that is meant now. It needs `tradewind` on the PATH.',
    examples: [
      'completion bash > ~/.local/share/bash-completion/completions/tradewind',
      'completion zsh > "${fpath[1]}/_tradewind"',
    ],
    exits: { 0: 'printed' },
  })
    .addArgument(new Argument('<shell>', 'for which').choices(Object.keys(SHELLS)))
    .action((shell: keyof typeof SHELLS, { json }: { json?: true }) => {
      const script = SHELLS[shell](program.name(), listCompletionPoints(program));
      writeResult(context, json, { shell, script }, () => script);
    });
}
