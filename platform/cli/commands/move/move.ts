import { Option, type Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { parseDuration } from '../../duration.ts';
import { INTERRUPTED, UNCERTAIN, UserError, type CommandContext } from '../../terminal.ts';
import type { MoveRequest } from './request.ts';

const DEFAULT_MAX_PAUSE_MS = 7_000;

/** `tradewind move`: takes a system from the one database of `serve` to separate services with Kafka and RabbitMQ. */
export function move(program: Command, context: CommandContext): void {
  addCommand(program, 'move [file]', {
    summary: 'move a system from the one database of `serve` to separate services with Kafka and RabbitMQ',
    description:
      'Copies all data from DATABASE_URL while `serve` goes on, pauses the writes for the last changes, and lets the new services begin. ' +
      'The only change to the old database is a mark that says it has moved, which keeps `serve` stopped. ' +
      '--to compose starts the servers and the services, and serves until Ctrl-C. ' +
      '--to environment takes the variables of the Job `recover`, and switches once you have started the services.',
    examples: ['move --to compose --dry-run', 'move --to compose', 'move --to environment', 'move --to compose --back'],
    exits: {
      0: 'the system has moved, or has gone back; or a dry run or --copy-only has found no obstacle',
      2: 'it was refused or failed, and the system stays where it was; the error message says why',
      [UNCERTAIN]: 'it failed during the switch, and the system may be down; run it again, and it goes on',
      [INTERRUPTED]: 'Ctrl-C ended it before the switch; run it again, and it goes on',
    },
  })
    .addOption(new Option('--to <servers>', 'the new servers').choices(['compose', 'environment']))
    .option('--dry-run', 'only say what there is to move, and what stands in the way')
    .addOption(new Option('--copy-only', 'copy the history, and leave the switch to a later run').conflicts('back'))
    .option('--back', 'give the system back to `serve`; refused after the first new write')
    .addOption(
      new Option('--max-pause <duration>', 'let `serve` go on, and try again, if the last copy takes longer')
        .argParser(parseDuration)
        .default(DEFAULT_MAX_PAUSE_MS, '7s'),
    )
    .action(async (file: string | undefined, _: object, command: Command) => {
      const { to, ...options } = command.optsWithGlobals<Partial<Pick<MoveRequest, 'to'>> & Omit<MoveRequest, 'to'>>();
      if (to === undefined) throw new UserError('say where the system moves: --to compose, or --to environment');
      // This module is slow to load, so it is imported lazily to keep `--help` fast.
      await (await import('./run.ts')).runMove({ ...options, to, file }, context);
    });
}
