import { once } from 'node:events';
import { Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { chooseSystemFile } from '../system-file.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

interface Options {
  data?: string;
  port?: number;
  topology?: string;
  json?: true;
  watch?: true;
}

/** `tradewind start` */
export function start(program: Command, context: CommandContext): void {
  addCommand(program, 'start [file]', {
    summary: 'start a system on this machine',
    description:
      'Starts every service of a system in one process, on a PostgreSQL of its own, and serves until Ctrl-C. What it keeps is in the data folder. ' +
      'The system is the one that the file declares, or else ./system.ts (.mts, .js, .mjs), or else the shop.',
    examples: ['start', 'start hotel/system.ts --watch', 'start --port 9090 --data ./mine'],
    exits: { 0: 'it was told to stop' },
  })
    .addOption(portOption())
    .option('--watch', 'restart the services when one of their files is saved; the data stays')
    .action(async (given: string | undefined, _: object, command: Command) => {
      const { port, data, topology = 'embedded', json, watch } = command.optsWithGlobals<Options>();
      if (topology !== 'embedded')
        throw new UserError(`start knows no topology but embedded; \`demo --topology ${topology}\` plays orders there`);
      const told = once(context.interrupted(), 'abort');
      const own = chooseSystemFile(given);
      // They take a while: not for a line of help.
      const { formatWelcome } = await import('@tradewind/embedded/welcome.ts');
      const serve = watch
        ? (await import('@tradewind/embedded/watch/watch.ts')).watchPlatform
        : (await import('@tradewind/embedded/serve.ts')).servePlatform;
      await serve(own ?? context.edition.system.file, withOverrides(context.env, { PORT: port, DATA: data }), {
        say: context.err,
        stopRequested: told,
        saysFaults: own !== undefined,
        onReady(serving) {
          const { origin, folder } = serving;
          if (own !== undefined) context.err(formatWelcome(serving));
          if (json) writeResult(context, json, { gateway: origin, folder }, () => '');
        },
      });
    });
}

export function portOption(): Option {
  return new Option(
    '--port <n>',
    'of the gateway and the console; 0 picks a free one (default: $PORT, or 8080)',
  ).argParser(wholeNumberParser(0, 65_535));
}

/** The environment, with what was given on the command line in its place. */
export function withOverrides(
  env: NodeJS.ProcessEnv,
  given: Record<string, string | number | undefined>,
): NodeJS.ProcessEnv {
  return {
    ...env,
    ...Object.fromEntries(
      Object.entries(given)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => [name, String(value)]),
    ),
  };
}
