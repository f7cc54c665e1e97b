import type { Report } from '@tradewind/upkeep/evolution/check.ts';
import { Option, type Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command-help.ts';
import { writeResult, type CommandContext } from '../../terminal.ts';
import { formatReport } from './format-report.ts';

interface Options {
  records?: string;
  together?: true;
  force?: true;
  requireRollback?: true;
  requireClients?: true;
  json?: true;
}

const EXIT_CODES: Record<Report['verdict'], number> = { compatible: 0, breaking: 1, unknown: 3 };
const THE_FILE = 'The file declares a system or one service; the default is ./system.ts. No platform has to run.';

/** `tradewind contracts`: records the services' message contracts, and checks changes for compatibility. */
export function contracts(program: Command, context: CommandContext): void {
  const group = addCommandGroup(program, 'contracts', {
    summary: 'find changes of commands and events that would break a deployed service',
    examples: ['contracts record', 'contracts check'],
  });
  // This module is slow to load, so it is imported lazily to keep `--help` fast.
  const load = () => import('./judge.ts');

  addCommand(group, 'check [file]', {
    summary: 'compare the contracts with their records, and say which service to deploy first',
    description: `Compares the commands and events with the records of what is deployed. It names each change that would break a reader or a sender, or orphan stored data, and says which service to deploy first, whether the release can be taken back, and what old HTTP clients can no longer send. ${THE_FILE}`,
    examples: [
      'contracts check',
      'contracts check --together',
      'contracts check --require-rollback --require-clients',
      'contracts check rooms.ts --json',
    ],
    exits: {
      0: 'the contracts are compatible, in the order of deployment that is shown',
      1: 'a change would break a service, or what an option requires',
      3: 'no break was found, but a change could not be judged',
    },
  })
    .addOption(recordsOption())
    .addOption(togetherOption())
    .option('--require-rollback', 'also fail if a change closes the way back to the recorded release')
    .option('--require-clients', 'also fail if a route no longer takes what old HTTP clients send')
    .action(async (file: string | undefined, options: Options) => {
      const report = await (await load()).checkFile(file, options);
      context.exit(exitCodeOf(report, options));
      writeResult(context, options.json, report, () => formatReport(report));
    });

  addCommand(group, 'record [file]', {
    summary: 'record the contracts as they are deployed',
    description: `Writes a record of each service's messages and parts, for \`contracts check\` to compare with. Run it when you deploy, and commit the records. ${THE_FILE}`,
    examples: ['contracts record', 'contracts record rooms.ts', 'contracts record --force'],
    exits: {
      0: 'the records are up to date',
      1: 'nothing was recorded, since a change would break a service',
      3: 'nothing was recorded, since a change could not be judged',
    },
  })
    .addOption(recordsOption())
    .addOption(togetherOption())
    .option('--force', 'also record changes that break a service, or could not be judged')
    .action(async (file: string | undefined, { json, ...options }: Options) => {
      const { report, changed } = await (await load()).recordFile(file, options);
      if (!changed) context.exit(EXIT_CODES[report.verdict]);
      writeResult(context, json, { ...report, recorded: changed !== undefined, changed: changed ?? [] }, () =>
        changed
          ? changed.map((each) => `Updated ${each}`).join('\n') || 'The records are up to date.'
          : `${formatReport(report)}\nNothing was recorded. If you know that this does no harm, add --force.`,
      );
    });
}

function exitCodeOf({ verdict, rollback, clients }: Report, { requireRollback, requireClients }: Options): number {
  const verdicts = [verdict, requireRollback && rollback?.verdict, requireClients && clients?.verdict];
  if (verdicts.some((each) => each === 'breaking' || each === 'closes' || each === 'refused'))
    return EXIT_CODES.breaking;
  return EXIT_CODES[verdicts.includes('unknown') ? 'unknown' : 'compatible'];
}

function recordsOption(): Option {
  return new Option('--records <folder>', 'folder of the records (default: recorded-contracts, beside the file)');
}

function togetherOption(): Option {
  return new Option('--together', 'all services are deployed as one, as with `serve`, so they need no order');
}
