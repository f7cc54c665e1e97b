import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { chooseSystemFile } from '../system-file.ts';
import type { CommandContext } from '../terminal.ts';

/** `tradewind asyncapi`: prints the AsyncAPI document of a system, which need not run. */
export function asyncApi(program: Command, context: CommandContext): void {
  addCommand(program, 'asyncapi [file]', {
    summary: 'print the AsyncAPI document of a system',
    description:
      'Prints one JSON document with the servers, topics and schemas that a listener in any language needs. ' +
      'The system is the one that `start` would start.',
    examples: ['asyncapi', 'asyncapi hotel/system.ts | jq .channels'],
    exits: { 0: 'printed' },
  }).action(async (given: string | undefined) => {
    const own = chooseSystemFile(given);
    // These modules are slow to load, so they are imported lazily to keep `--help` fast.
    const { asyncApiOf } = await import('@tradewind/core/systems/documents/asyncapi.ts');
    const { loadSystemFile } = await import('@tradewind/run/loader/load-system.ts');
    const system = await loadSystemFile(own ?? context.edition.system.file);
    context.out(JSON.stringify(asyncApiOf(system, { version: system.version ?? 'unversioned' }), null, 2));
  });
}
