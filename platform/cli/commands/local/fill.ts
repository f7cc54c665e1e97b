import type { Filled } from '@tradewind/simulator/fill/fill.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { FolderInstallation } from '../../installation/folder.ts';
import { formatCount } from '../../number-format.ts';
import { writeResult, type CommandContext } from '../../terminal.ts';
import { wholeNumberParser } from '../../whole-number.ts';
import { findLocalStart } from './local-start.ts';

/** `tradewind local fill`: plays the workload on the running system. */
export function fill(parent: Command, context: CommandContext): void {
  addCommand(parent, 'fill', {
    summary: 'fill the running system with data, by playing its workload',
    description:
      'Sends the requests of the workload, first its set-up and then its visits in turn, to the running `tradewind start`. Its workers run as for any other request. ' +
      'Each visit keeps its idempotency keys, so a second run adds only the visits beyond those of the first.',
    examples: ['local fill', 'local fill --visits 500'],
    exits: { 0: 'played', 1: 'the set-up or a visit has failed' },
  })
    .addOption(
      new Option('--visits <n>', 'how many visits to play').argParser(wholeNumberParser(0, 100_000)).default(20),
    )
    .action(async ({ visits, json }: { visits: number; json?: true }, command: Command) => {
      const { folder, gateway } = findLocalStart(command, context);
      await using installation = new FolderInstallation({ folder, topology: 'embedded' }, context);
      const system = await installation.loadSystem();
      const issuer = await installation.openIssuer();
      const { fill: play } = await import('@tradewind/simulator/fill/fill.ts');
      const filled = await play(system, { origin: gateway, issue: (who) => issuer.issue(who) }, visits);
      writeResult(context, json, filled, () => formatFilled(filled));
      if (Object.keys(filled.failed).length > 0) context.exit(1);
    });
}

function formatFilled({ requests, refused, shortened, failed }: Filled): string {
  const list = (what: string, reasons: Record<string, string>) =>
    [...Map.groupBy(Object.keys(reasons), (id) => reasons[id])].map(
      ([reason, [first, ...others]]) =>
        `${first}${others.length > 0 ? ` and ${others.length} more` : ''} ${what}: ${reason}`,
    );
  return [
    `The workload has sent ${formatCount(requests, 'request')}, of which the system has refused ${refused}.`,
    ...list('ended early', shortened),
    ...list('failed', failed),
  ].join('\n');
}
