import { once } from 'node:events';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { ServeOptions } from '@tradewind/run/start/command.ts';
import type { DebugAddress } from '@tradewind/run/start/debugger.ts';
import { InvalidArgumentError, Option, type Command } from 'commander';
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
  dev?: true;
  inspect?: DebugAddress;
}

/** The settings that suit a new project. */
const FOR_DEVELOPMENT = { LOG_LAYOUT: 'stores', RUN_LIKE: 'serve', STAND_INS: 'on' };

/** `tradewind start`: runs a system in one process on this machine. */
export function start(program: Command, context: CommandContext): void {
  addCommand(program, 'start [file]', {
    summary: 'start a system on this machine',
    description:
      'Starts every service of a system in one process, on a PostgreSQL of its own, and serves until Ctrl-C. Its data is stored in the data folder. ' +
      'The system is the one that the file declares, or else ./system.ts (.mts, .js, .mjs), or else the shop. ' +
      'Variables that the shell does not set are read from ./.env.',
    examples: ['start', 'start hotel/system.ts --watch', 'start --watch --inspect', 'start --port 9090 --data ./mine'],
    exits: { 0: 'the platform was stopped by a signal' },
  })
    .addOption(portOption())
    .option('--watch', 'restart the services when one of their files is saved; the data stays')
    .option('--dev', 'call services directly, store each event once (for good), and give external services stand-ins')
    .addOption(
      new Option('--inspect [[host:]port]', 'let a debugger attach to the services, also after a save')
        .preset('127.0.0.1:9229')
        .argParser(parseDebugAddress),
    )
    .action(async (given: string | undefined, _: object, command: Command) => {
      const { port, data, topology = 'embedded', json, watch, dev, inspect } = command.optsWithGlobals<Options>();
      if (topology === 'database') throw new UserError('start has a database of its own; `serve` runs on DATABASE_URL');
      if (topology !== 'embedded')
        throw new UserError(
          `start runs only the embedded topology; \`demo --topology ${topology}\` plays orders there`,
        );
      const told = once(context.interrupted(), 'abort');
      const own = chooseSystemFile(given);
      // These modules are slow to load, so they are imported lazily to keep `--help` fast.
      const { adoptEnvironment, readEnvFile } = await import('@tradewind/run/start/env-file.ts');
      const { formatWelcome } = await import('@tradewind/run/start/welcome.ts');
      for (const line of describeUnused(context.env, readEnvFile())) context.err(`tradewind: ${line}`);
      const readEnv = () =>
        withOverrides(
          { ...(dev && FOR_DEVELOPMENT), ...readEnvFile(), DATA: undefined, ...context.env },
          { PORT: port, DATA: data },
        );
      const file = own ?? context.edition.system.file;
      const options: ServeOptions = {
        say: context.err,
        stopRequested: told,
        saysFaults: own !== undefined,
        inspect,
        onReady(serving) {
          const { origin, folder } = serving;
          if (own !== undefined) context.err(formatWelcome(serving));
          if (json) writeResult(context, json, { gateway: origin, folder, console: consoleLink(serving) }, () => '');
        },
      };
      if (watch) return (await import('@tradewind/run/start/watch/watch.ts')).watchPlatform(file, readEnv, options);
      const env = readEnv();
      adoptEnvironment(env);
      return (await import('@tradewind/run/start/command.ts')).servePlatform(file, env, options);
    });
}

function parseDebugAddress(text: string): DebugAddress {
  const [, host = '127.0.0.1', port] = /^(?:\[?(.+?)\]?:)?(\d+)$/.exec(text) ?? [];
  if (port === undefined) throw new InvalidArgumentError('Give PORT or HOST:PORT, and name the file before --inspect.');
  return { host, port: wholeNumberParser(1, 65_535)(port) };
}

function describeUnused(ofShell: NodeJS.ProcessEnv, ofFile: NodeJS.ProcessEnv): string[] {
  const unused = listUnused({ ...ofFile, ...ofShell });
  const lines: string[] = [];
  if (unused.length > 0)
    lines.push(
      `start does not use ${unused.join(', ')}: it has a database of its own, and listens on this machine only. \`tradewind serve\` uses ${unused.length > 1 ? 'them' : 'it'}.`,
    );
  if (ofFile['DATA'])
    lines.push(
      'start does not use the DATA of .env, since the other commands would not find that folder. Set it in the shell.',
    );
  return lines;
}

/** Lists the variables of `serve` that are set, which a user would expect to count for `start` too. */
function listUnused(env: NodeJS.ProcessEnv): string[] {
  const ofServe = /^(DATABASE_(URL|DIRECT_URL|CONNECTIONS|SCHEMA)|HOST|ADMIN_PORT|PERSONAL_KEYS_IN_DATABASE)$/;
  return Object.keys(env)
    .filter((name) => env[name] && ofServe.test(name))
    .sort();
}

export function portOption(): Option {
  return new Option(
    '--port <n>',
    'port of the gateway and the console; 0 picks a free one (default: $PORT, or 8080)',
  ).argParser(wholeNumberParser(0, 65_535));
}

/** Returns the environment, overridden by the values given on the command line. */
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
