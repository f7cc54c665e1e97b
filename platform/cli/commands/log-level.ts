import { logLevelNames, type LogLevelStatus } from '@tradewind/chassis/log-levels.ts';
import { Argument, Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { parseDuration } from '../duration.ts';
import { findInstallation } from '../installation/find.ts';
import type { AskProcess } from '../installation/installation.ts';
import { formatTable } from '../table.ts';
import { firstLine, UserError, writeResult, type CommandContext } from '../terminal.ts';

const ANSWER_WITHIN_MS = 5_000;

interface Options {
  service?: string;
  for: number;
  json?: true;
}

interface ServiceLevel extends LogLevelStatus {
  process: string;
  service: string;
}

/** `tradewind log-level`: shows the services' log levels, or changes them for a while. */
export function logLevel(program: Command, context: CommandContext): void {
  const { services } = context.system.names;
  addCommand(program, 'log-level', {
    summary: 'show the log level of each service, or change it for a while',
    description:
      'Shows the log level of each service. With a level, it changes that at once in every process of the platform, or for one service. The usual level returns after a while, or when a process restarts. A process that does not answer is named, and the others are changed.',
    examples: ['log-level', `log-level debug --service ${services[0] ?? 'NAME'} --for 5m`, 'log-level usual'],
    exits: { 0: 'the levels were shown, or changed in every process' },
  })
    .addArgument(
      new Argument('[level]', 'the new log level; usual is the level that the platform was started with').choices([
        ...logLevelNames,
        'usual',
      ]),
    )
    .addOption(
      suggest(
        new Option(
          '--service <name>',
          'only this service; `platform` names the shared code, where all services run in one process',
        ),
        services,
      ),
    )
    .addOption(
      new Option('--for <time>', 'how long the level applies, such as 90s, 10m or 2h; at most a day')
        .argParser(parseDuration)
        .default(600_000, '10m'),
    )
    .action(async (level: string | undefined, { service, for: forMs, json }: Options, command: Command) => {
      const failures: string[] = [];
      await using installation = findInstallation(command, context);
      const answers = await installation.mapAdminPorts(async (process, ask) => {
        try {
          const before = await askLevels(process, ask);
          if (level === undefined || (service !== undefined && !(service in before))) return toRows(process, before);
          const seconds = Math.ceil(forMs / 1_000);
          return toRows(process, await askLevels(process, ask, { level, service, seconds }));
        } catch (error) {
          failures.push(firstLine(error));
          return [];
        }
      });
      const levels = answers.flat().filter((each) => service === undefined || each.service === service);
      if (levels.length > 0) writeResult(context, json, levels, () => formatLevels(levels));
      else if (failures.length === 0)
        throw new UserError(service === undefined ? 'no process is running' : `no process has a service ${service}`);
      if (failures.length > 0) throw new UserError(failures.join('; '));
    });
}

/**
 * Fetches a process's log levels, by service.
 * @param change a change of level to apply first.
 * @throws UserError
 */
async function askLevels(process: string, ask: AskProcess, change?: object): Promise<Record<string, LogLevelStatus>> {
  const { LOG_LEVELS_PATH } = await import('@tradewind/chassis/http/log-levels.ts');
  const answer = await ask(LOG_LEVELS_PATH, {
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    ...(change && { method: 'PUT', body: JSON.stringify(change) }),
  }).catch((error: Error) => {
    throw new UserError(`${process} does not answer: ${error.message}`);
  });
  if (!answer.ok) throw new UserError(`${process} refuses: ${await readReason(answer)}`);
  return ((await answer.json()) as { services: Record<string, LogLevelStatus> }).services;
}

async function readReason(answer: Response): Promise<string> {
  const { detail, errors } = (await answer.json().catch(() => ({}))) as {
    detail?: string;
    errors?: { detail: string }[];
  };
  return errors?.[0]?.detail ?? detail ?? `status ${answer.status}`;
}

function toRows(process: string, services: Record<string, LogLevelStatus>): ServiceLevel[] {
  return Object.entries(services).map(([service, level]) => ({ process, service, ...level }));
}

function formatLevels(levels: ServiceLevel[]): string {
  return formatTable(
    ['PROCESS', 'SERVICE', 'LEVEL', 'USUAL', 'UNTIL'],
    levels.map(({ process, service, level, usual, until = '' }) => [process, service, level, usual, until]),
  );
}
