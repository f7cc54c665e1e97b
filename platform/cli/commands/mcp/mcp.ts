import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import type { CommandContext } from '../../terminal.ts';
import { findLocalStart } from '../local/local-start.ts';

/** `tradewind mcp`: offers some commands and the manual to a coding assistant. */
export function mcp(program: Command, context: CommandContext): void {
  addCommand(program, 'mcp', {
    summary: 'serve a coding assistant by the Model Context Protocol',
    description:
      'Offers the outline, the manual, simulate, status, sagas, traces and routes as tools, on standard input and output. An assistant starts it in the folder of the system. ' +
      'It reads the `tradewind start` of the data folder, unless --topology names another platform. It changes data only in `tradewind start`.',
    examples: ['mcp', 'mcp --topology kubernetes --context staging'],
    exits: { 0: 'the assistant has closed the connection' },
  }).action(async (_: object, command: Command) => {
    // Neither TOPOLOGY nor DATABASE_URL chooses the platform, since an assistant inherits them unseen.
    const { topology = 'embedded', ...others } = program.opts<Record<string, string>>();
    const target = Object.entries({ topology, ...others }).map(([name, value]) => `--${name}=${value}`);
    const env = { ...context.env, TOPOLOGY: topology };
    const { serveTools } = await import('./server.ts');
    await serveTools({
      version: program.version() ?? '',
      target,
      env,
      assertLocalStart: () => void findLocalStart(command, { ...context, env }),
      stopping: context.interrupted(),
    });
  });
}
