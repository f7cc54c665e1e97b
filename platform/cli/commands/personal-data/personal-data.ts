import type { Harm } from '@tradewind/core/privacy/obstacles.ts';
import type { Command } from 'commander';
import { withApi } from '../../api.ts';
import { addCommand, addCommandGroup, tenantOption } from '../../command-help.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { eraseEverywhere } from './erase.ts';
import { formatReport, type ErasureReport } from './erasure-report.ts';
import { gatherExport } from './gather.ts';
import { backupKeys, restoreKeys } from './keys.ts';
import { isUnclean } from './own-tables.ts';
import { askPorts, mayHaveStayed } from './ports.ts';
import { explainAbsence, withSearch } from './search.ts';
import { withUnserved } from './unserved.ts';

interface Accepting {
  acceptOpenSagas?: true;
  acceptNamesakes?: true;
}

const NAMESAKES = 'say that the id names one person, although it occurs under several subjects';

/** `tradewind personal-data`: exports and erases a person, and saves and restores the keys. */
export function personalData(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'personal-data', {
    summary: 'export or erase a person, and back up the keys of personal data',
    examples: [
      'personal-data export c-17 >c-17.json',
      'personal-data erase c-17 --dry-run',
      'personal-data backup-keys ~/keys-monday.jsonl',
    ],
  });
  for (const add of [exportPerson, erasePerson, backupKeys, restoreKeys]) add(parent, context);
}

function exportPerson(parent: Command, context: CommandContext): void {
  addCommand(parent, 'export <id>', {
    summary: 'print all data that is stored about a person, as JSON',
    description:
      "Prints each event and each row of a view in which some field has the person's id, with the sealed values opened. It reads all events and rows, so its time grows with the data.",
    examples: ['personal-data export c-17 >c-17.json'],
    exits: { 0: 'the export was printed, even if it is empty', 1: 'it was printed without the data of a port' },
  })
    .addOption(tenantOption('the tenant of the person'))
    .option('--accept-namesakes', NAMESAKES)
    .action((id: string, { tenant, ...flags }: { tenant?: string } & Accepting, command: Command) =>
      withApi(command, context, async (api) => {
        context.mustFinish?.();
        const person = { id, tenant };
        const { held, holdings, notIncluded } = await withUnserved(command, context, person, (unserved) =>
          withSearch(api, person, context, (search) =>
            gatherExport(search, unserved, { id, accepted: acceptedBy(flags) }),
          ),
        );
        const inPorts = await askPorts(api, person);
        const ports = Object.fromEntries(
          inPorts.flatMap(({ port, data }) => (data === undefined ? [] : [[port, data]])),
        );
        const failed = inPorts.flatMap(({ port, error }) => (error === undefined ? [] : `the port ${port}: ${error}`));
        notIncluded.push(...failed);
        const rest = { ...(inPorts.length > 0 && { ports }), ...(notIncluded.length > 0 && { notIncluded }) };
        writeResult(
          context,
          true,
          { subject: id, tenant, exportedAt: new Date().toISOString(), ...held, ...rest },
          () => '',
        );
        if (Object.keys({ ...held.events, ...held.views, ...ports }).length === 0)
          context.err(`No data of ${JSON.stringify(id)} was found.${explainAbsence(person, holdings)}`);
        for (const each of failed) context.err(`The export lacks ${each}`);
        if (failed.length > 0) context.exit(1);
      }),
    );
}

function erasePerson(parent: Command, context: CommandContext): void {
  addCommand(parent, 'erase <id>', {
    summary: "destroy a person's key, so that the sealed data can never be read again",
    description:
      "Destroys a person's key for ever, records who did it, and lists what is not erased by that. Open sagas of the person, and namesakes, stop it. It can be repeated. The id stays erased: a later request with personal data for it gets 409.",
    examples: ['personal-data erase c-17 --dry-run', 'personal-data erase c-17 --confirm c-17'],
    exits: {
      0: 'all marked fields of the person are erased; with --dry-run, they would be',
      1: 'open sagas or namesakes have stopped it, or some personal data stays; the report says which',
    },
    changes: true,
  })
    .option('--dry-run', 'say what would be erased and what would stay, and change nothing')
    .option('--confirm <id>', 'the same id again: an erasure cannot be undone')
    .option('--accept-open-sagas', "erase although the person's open sagas then go on with placeholders")
    .option('--accept-namesakes', NAMESAKES)
    .addOption(tenantOption('the tenant of the person'))
    .action(
      (
        subject: string,
        options: { dryRun?: true; confirm?: string; tenant?: string; json?: true } & Accepting,
        command: Command,
      ) => {
        const { dryRun = false, confirm, tenant, json } = options;
        const person = { id: subject, tenant };
        if (!dryRun) requireConfirmation(subject, confirm);
        return withApi(command, context, async (api) => {
          const { report, isWhole } = await withUnserved(command, context, person, async (unserved) => ({
            report: await eraseEverywhere(api, person, context, { ...unserved, dryRun, accepted: acceptedBy(options) }),
            isWhole: unserved.unreached.length === 0,
          }));
          writeResult(context, json, report, () => formatReport(report));
          if (!isWhole || leavesData(report)) context.exit(1);
        });
      },
    );
}

function leavesData({ obstacles, notErased, views = [], tables = [], ports = [] }: ErasureReport): boolean {
  return (
    obstacles.length > 0 ||
    notErased.length > 0 ||
    views.length > 0 ||
    tables.some(isUnclean) ||
    ports.some(mayHaveStayed)
  );
}

function requireConfirmation(subject: string, confirm: string | undefined): void {
  if (confirm === undefined)
    throw new UserError(
      'an erasure cannot be undone: see what it does with --dry-run, then give the same id again as --confirm',
    );
  if (confirm !== subject)
    throw new UserError(`--confirm must repeat the id ${JSON.stringify(subject)}; nothing was erased`);
}

function acceptedBy({ acceptOpenSagas, acceptNamesakes }: Accepting): Harm[] {
  return [...(acceptOpenSagas ? ['open-sagas' as const] : []), ...(acceptNamesakes ? ['namesakes' as const] : [])];
}
