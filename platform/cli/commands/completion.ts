import { Argument, type Command } from 'commander';
import { bashCompletion } from '../completion/bash.ts';
import { listCompletionPoints } from '../completion/completion-points.ts';
import { zshCompletion } from '../completion/zsh.ts';
import { addCommand } from '../command-help.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion };

/** `tradewind completion`: prints a shell completion script, generated from the registered commands. */
export function completion(program: Command, context: CommandContext): void {
  addCommand(program, 'completion', {
    summary: 'print a completion script for your shell',
    description:
      'Prints a script that completes commands, options, choices, and the names in the current system. It needs `tradewind` on the PATH.',
    examples: [
      'completion bash > ~/.local/share/bash-completion/completions/tradewind',
      'completion zsh > "${fpath[1]}/_tradewind"',
    ],
    exits: { 0: 'printed' },
  })
    .addArgument(new Argument('<shell>', 'shell to print the script for').choices(Object.keys(SHELLS)))
    .action((shell: keyof typeof SHELLS, { json }: { json?: true }) => {
      const script = SHELLS[shell](program.name(), listCompletionPoints(program));
      writeResult(context, json, { shell, script }, () => script);
    });
}
