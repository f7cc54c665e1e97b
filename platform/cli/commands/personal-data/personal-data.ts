import { createProgress } from '@tradewind/client/progress.ts';
import type { Erasure } from '@tradewind/privacy/keys/port.ts';
import type { Command } from 'commander';
import { operatorName } from '@tradewind/host/operator-name.ts';
import { Refused, withApi, type OperatorApi } from '../../api.ts';
import { addCommand, addCommandGroup, tenantOption } from '../../command-help.ts';
import { formatNumber } from '../../number-format.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { assess, formatReport, type ErasureReport } from './erasure-report.ts';
import { backupKeys, restoreKeys } from './keys.ts';
import { isUnclean, searchTables } from './own-tables.ts';
import { gatherExport } from './gather.ts';
import { erasureIn, explainAbsence, inTurn, PersonSearch, type Holding, type Person } from './search.ts';
import { withUnserved, type Unserved } from './unserved.ts';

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
    exits: { 0: 'the export was printed, even if it is empty' },
  })
    .addOption(tenantOption('the tenant of the person'))
    .action((id: string, { tenant }: { tenant?: string }, command: Command) =>
      withApi(command, context, async (api) => {
        context.mustFinish?.();
        const person = { id, tenant };
        const { held, holdings, notIncluded } = await withUnserved(command, context, person, (unserved) =>
          withSearch(api, person, context, (search) => gatherExport(search, unserved)),
        );
        const rest = notIncluded.length > 0 && { notIncluded };
        writeResult(
          context,
          true,
          { subject: id, tenant, exportedAt: new Date().toISOString(), ...held, ...rest },
          () => '',
        );
        if (Object.keys({ ...held.events, ...held.views }).length === 0)
          context.err(`No data of ${JSON.stringify(id)} was found.${explainAbsence(person, holdings)}`);
      }),
    );
}

function erasePerson(parent: Command, context: CommandContext): void {
  addCommand(parent, 'erase <id>', {
    summary: "destroy a person's key, so that the sealed data can never be read again",
    description:
      "Destroys a person's key for ever, records who did it, and lists what is not erased by that. It can be repeated. The id stays erased: personal values that are written for it later become the placeholder.",
    examples: ['personal-data erase c-17 --dry-run', 'personal-data erase c-17 --confirm c-17'],
    exits: {
      0: 'all marked fields of the person are erased; with --dry-run, they would be',
      1: 'some personal data is not encrypted, and stays; the report says where',
    },
    changes: true,
  })
    .option('--dry-run', 'say what would be erased and what would stay, and change nothing')
    .option('--confirm <id>', 'the same id again: an erasure cannot be undone')
    .addOption(tenantOption('the tenant of the person'))
    .action(
      (
        subject: string,
        options: { dryRun?: true; confirm?: string; tenant?: string; json?: true },
        command: Command,
      ) => {
        const { dryRun = false, confirm, tenant, json } = options;
        const person = { id: subject, tenant };
        if (!dryRun) requireConfirmation(subject, confirm);
        return withApi(command, context, async (api) => {
          const { report, isWhole } = await withUnserved(command, context, person, async (unserved) => ({
            report: await eraseEverywhere(api, person, context, { ...unserved, dryRun }),
            isWhole: unserved.unreached.length === 0,
          }));
          writeResult(context, json, report, () => formatReport(report));
          if (!isWhole || report.notErased.length > 0 || report.tables?.some(isUnclean)) context.exit(1);
        });
      },
    );
}

async function eraseEverywhere(
  api: OperatorApi,
  person: Person,
  context: CommandContext,
  options: Unserved & { dryRun: boolean },
): Promise<ErasureReport> {
  const { dryRun, unreached, outOfReach } = options;
  const { served, holdings } = await findHoldings(api, person, context, options);
  const erasure = dryRun
    ? erasureIn(served)
    : await (served.length > 0 ? erase(api, person, served) : eraseKey(options, context));
  const tables = await searchTables(api, person, holdings, options);
  const assessed = assess(person.id, holdings);
  return {
    ...assessed,
    outOfReach: [...assessed.outOfReach, ...outOfReach, ...unreached],
    dryRun,
    ...(erasure && { erasure }),
    ...(tables.length > 0 && { tables }),
  };
}

/** Destroys the key itself, where the last service with personal data has been removed. */
async function eraseKey({ keys, search }: Unserved, { env }: CommandContext): Promise<Erasure | undefined> {
  if (!search || !keys || !(await keys.findIds([search.subject])).has(search.subject))
    throw new UserError(
      'a removed service has sealed data of the person: set PERSONAL_KEYS_URL to the store of its keys',
    );
  await keys.erase([
    { subject: search.subject, by: `operator:${operatorName(env) ?? 'cli'}`, at: new Date().toISOString() },
  ]);
  return (await keys.erasures()).find(({ subject }) => subject === search.subject);
}

function requireConfirmation(subject: string, confirm: string | undefined): void {
  if (confirm === undefined)
    throw new UserError(
      'an erasure cannot be undone: see what it does with --dry-run, then give the same id again as --confirm',
    );
  if (confirm !== subject)
    throw new UserError(`--confirm must repeat the id ${JSON.stringify(subject)}; nothing was erased`);
}

/**
 * Fetches what each service holds about a person.
 * @throws UserError if no service has a key or data for this id, so that a mistyped id is not erased for ever.
 */
async function findHoldings(api: OperatorApi, person: Person, context: CommandContext, { search: stored }: Unserved) {
  const { served, removed } = await withSearch(api, person, context, async (search) => {
    const { personal, searchable, others } = await search.places();
    return {
      served: await inTurn(personal, (service) => search.inStore(service)),
      removed: (await stored?.events([...searchable, ...others])) ?? [],
    };
  });
  const holdings = [...served, ...removed.map(([service, found]): Holding => ({ service, key: 'none', found }))];
  if (served.length === 0 && !holdings.some(({ found }) => found.some(({ personal }) => personal.length > 0)))
    throw new UserError(
      'no field of this system is marked as personal; docs/build/personal-data.md says how to mark one',
    );
  if (holdings.every(({ key, found }) => key === 'none' && found.length === 0))
    throw new UserError(
      `there is no key and no personal data of ${JSON.stringify(person.id)}.${explainAbsence(person, holdings)}`,
    );
  return { served, holdings };
}

/**
 * Sends the erasure to every service with personal data, so that each has recorded it and dropped its caches when the
 * command ends.
 */
async function erase(
  api: OperatorApi,
  { id: subject, tenant }: Person,
  holdings: Holding[],
): Promise<Erasure | undefined> {
  const query = tenant === undefined ? '' : `?tenant=${encodeURIComponent(tenant)}`;
  const answers = await inTurn(holdings, ({ service }) =>
    api
      .request<Erasure>({ method: 'POST', path: `/personal-data/${service}/erasures${query}`, body: { subject } })
      .catch((error: unknown) => {
        if (!(error instanceof Refused && error.code === 'sealing-off')) throw error;
        return undefined;
      }),
  );
  return answers.find(Boolean);
}

function withSearch<Result>(
  api: OperatorApi,
  person: Person,
  { screen }: CommandContext,
  work: (search: PersonSearch) => Promise<Result>,
): Promise<Result> {
  if (person.id === '') throw new UserError("name the person's id");
  const shown = createProgress(screen);
  const search = new PersonSearch(api, person, (where, read) => shown.show(`${where}: ${formatNumber(read)} searched`));
  return work(search).finally(() => shown.end());
}
