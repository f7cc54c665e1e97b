import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { createProgress, showSteps, type Progress } from '@tradewind/client/progress.ts';
import {
  INTERVENTION_PATHS,
  interveneAll,
  type InterventionAction,
} from '@tradewind/core/sagas/inspection/intervene-all.ts';
import type {
  InterventionResult,
  SagaFilter,
  SagaList,
  SagaSummary,
} from '@tradewind/core/sagas/inspection/schemas.ts';
import { sagaStates } from '@tradewind/core/sagas/inspection/states.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { Option, type Command } from 'commander';
import { withApi, type OperatorApi } from '../../api.ts';
import { colourStates } from '../../colour-states.ts';
import { addCommand, addCommandGroup } from '../../command-help.ts';
import type { ExtensionDefinition, OwnSagas } from '../../extension.ts';
import { fetchRoutes, type ServedRoute } from '../../served-routes.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { wholeNumberParser } from '../../whole-number.ts';
import { addFilterOptions, filterIn } from './filter-options.ts';
import { findStory, kindsIn, sagaOption, sagaTenantOption, scopeId, withCause, withLastErrors } from './find.ts';
import { formatInterventions, formatLists, formatStory } from './format.ts';
import { answer, skip } from './mend.ts';

const LARGEST_PAGE = 200;
const DEFAULT_LIMIT = 50;
/** The most sagas whose last errors are fetched at a time. */
const ERRORS_AT_ONCE = 10;
const DONE = { resume: 'resumed', cancel: 'cancelled' };

interface Options extends SagaFilter {
  saga?: string;
  tenant?: string;
  state?: string;
  limit?: number;
  cursor?: string;
  needsOperator?: true;
  newest?: true;
  all?: true;
  dryRun?: true;
  json?: true;
}

/** `tradewind sagas`: lists, shows, resumes and cancels sagas, and ends their steps by hand. */
export function sagas(program: Command, context: CommandContext, { sagas: own }: ExtensionDefinition): void {
  const parent = addCommandGroup(program, 'sagas', {
    summary: 'find sagas, see why they wait, resume or cancel them, and end a step by hand',
    examples: [
      'sagas list',
      'sagas list --state cancelled',
      'sagas show 7f3a',
      'sagas resume 7f3a',
      'sagas skip 7f3a --step refund --reason "refunded by hand"',
      'sagas cancel --older-than 2h --dry-run',
    ],
  });
  for (const add of [list, show, resume, cancel, skip, answer]) add(parent, context, own);
}

function list(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  const [name = 'NAME'] = context.system.names.sagas;
  const command = addCommand(parent, 'list', {
    summary: 'count sagas by state, and list those that match with what they wait for',
    description:
      'Counts the sagas of each kind by state, and lists some. Open sagas are sorted by how long they have been at their step, ended ones by id. ' +
      'A saga needs an operator if it is in the state compensation-failed, or if its command has had no answer for long.',
    examples: [
      'sagas list',
      `sagas list --saga ${name} --state all --limit 500`,
      'sagas list --needs-operator',
      'sagas list --state all --newest',
      'sagas list --older-than 15m',
      'sagas list --state cancelled --reason timed-out --newer-than 1d',
      "sagas list --state compensation-failed --json | jq -r '.[].sagas[].id'",
    ],
    exits: { 0: 'the list was printed, even if it is empty' },
  });
  addFilterOptions(command)
    .addOption(sagaOption(context))
    .addOption(
      new Option('--state <state>', 'state of the sagas to list; default: all open sagas').choices([
        'open',
        'all',
        ...sagaStates,
      ]),
    )
    .addOption(
      new Option('--limit <n>', `maximum number of sagas of each kind; default: ${DEFAULT_LIMIT}`).argParser(
        wholeNumberParser(0, 10_000),
      ),
    )
    .addOption(new Option('--needs-operator', 'only sagas that need an operator'))
    .addOption(new Option('--newest', 'begin with the newest sagas'))
    .addOption(new Option('--cursor <cursor>', 'go on after an earlier page of one kind of saga'))
    .action((options: Options) =>
      withApi(command, context, async (api) => {
        const { state = 'open', limit = DEFAULT_LIMIT, cursor, json } = options;
        const filter = { ...filterIn(options), ...(options.needsOperator && { needsOperator: 'true' }) };
        const kinds = chooseKinds(await fetchRoutes(api), options, own);
        if (!Array.isArray(kinds)) return kinds.list(api, context, options);
        if (cursor !== undefined && kinds.length > 1) throw new UserError('--cursor needs --saga');
        const query = {
          state,
          ...filter,
          ...(options.newest && { order: 'newest' }),
          ...(cursor !== undefined && { cursor }),
        };
        const shown = createProgress(context.screen, { keepsLast: false });
        const lists = await Promise.all(kinds.map((kind) => fetchList(api, kind, query, { limit, shown }))).finally(
          shown.end,
        );
        for (const each of lists)
          each.sagas = await mapInBatches(each.sagas, ERRORS_AT_ONCE, async (saga) =>
            isFailing(saga) ? withLastErrors(api, saga) : saga,
          );
        writeResult(context, json, lists, () =>
          colourStates(context, formatLists(lists, state, Object.keys(filter).length > 0)),
        );
      }),
    );
}

function isFailing({ waits = [] }: SagaSummary): boolean {
  return waits.some(({ attempt = 1 }) => attempt > 1);
}

function show(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  const [name = 'NAME'] = context.system.names.sagas;
  addCommand(parent, 'show <id>', {
    summary: 'show where a saga stands: its steps, its events and its trace',
    examples: ['sagas show 7f3a', `sagas show 7f3a --saga ${name} --json | jq -r .traceId`],
    exits: { 0: 'shown' },
  })
    .addOption(sagaOption(context))
    .addOption(sagaTenantOption())
    .action((given: string, options: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const id = scopeId(given, options);
        const routes = await fetchRoutes(api);
        const kinds = chooseKinds(routes, options, own);
        if (!Array.isArray(kinds)) return kinds.show(api, context, { id, ...options });
        const story = await withCause(api, await findStory(api, kinds, id), routes);
        writeResult(context, options.json, story, () => colourStates(context, formatStory(story)));
      }),
    );
}

function resume(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  const command = addCommand(parent, 'resume [id]', {
    summary: 'try the failed compensation of a saga again, or of all that match',
    examples: ['sagas resume 7f3a', 'sagas resume --reason "connection refused" --dry-run', 'sagas resume --all'],
    changes: true,
    exits: { 0: 'resumed; without an id, also if none matches' },
  });
  addSelection(command, context).action((given: string | undefined, options: Options) => {
    const id = scopeId(given, options);
    if (id === undefined || options.dryRun || options.all || Object.keys(filterIn(options)).length > 0)
      return intervene('resume', { id, ...options }, command, context);
    return withApi(command, context, async (api) => {
      const kinds = chooseKinds(await fetchRoutes(api), options, own);
      if (!Array.isArray(kinds)) return kinds.resume(api, context, { id, ...options });
      const { name } = await findStory(api, kinds, id);
      await api.request({ method: 'POST', path: scopedTarget(id, (own) => `/sagas/${name}/${own}/resume`) });
      writeResult(context, options.json, { name, id }, () => `The ${name} ${id} goes on.`);
    });
  });
}

function cancel(parent: Command, context: CommandContext): void {
  const command = addCommand(parent, 'cancel [id]', {
    summary: 'cancel a running saga, or all that match, and undo their steps',
    examples: ['sagas cancel 7f3a', 'sagas cancel --step charge --older-than 2h --dry-run'],
    changes: true,
    exits: { 0: 'cancelled; without an id, also if none matches or some are skipped' },
  });
  addSelection(command, context).action((id: string | undefined, options: Options) =>
    intervene('cancel', { id: scopeId(id, options), ...options }, command, context),
  );
}

function addSelection(command: Command, context: CommandContext): Command {
  return addFilterOptions(command.addOption(sagaOption(context)))
    .addOption(sagaTenantOption())
    .addOption(new Option('--all', 'every saga to which this applies, without a filter'))
    .addOption(new Option('--dry-run', 'list the sagas, and change nothing'));
}

/** @throws UserError if a forgotten argument would select every saga */
function checkSelection(action: InterventionAction, id: string | undefined, options: Options): void {
  if (id === undefined ? !options.all && Object.keys(filterIn(options)).length === 0 : options.all)
    throw new UserError(`say which sagas to ${action}: either an id, or a filter such as --step, or --all`);
}

/** Resumes or cancels the saga of an id, or all that match. */
async function intervene(
  action: InterventionAction,
  { id, ...options }: Options & { id: string | undefined },
  command: Command,
  context: CommandContext,
): Promise<void> {
  const { dryRun = false } = options;
  checkSelection(action, id, options);
  const work = async (api: OperatorApi) => {
    const kinds = kindsIn(await fetchRoutes(api), options.saga);
    const body = { ...filterIn(options), dryRun, ...(id !== undefined && { ids: [id] }) };
    const results = [];
    for (const name of id === undefined ? kinds : [(await findStory(api, kinds, id)).name]) {
      const path = `/sagas/${name}/${INTERVENTION_PATHS[action]}`;
      const send = (cursor?: string) =>
        api.request<InterventionResult>({ method: 'POST', path, body: { ...body, cursor } });
      const shown = createProgress(context.screen, { keepsLast: false });
      const show = showSteps(shown).bind(null, `searching the open sagas ${name}`);
      show();
      results.push({ name, dryRun, ...(await interveneAll(send, show).finally(shown.end)) });
    }
    return results;
  };
  // A dry run changes nothing, so its failure needs no advice about what may have been done.
  const results = await withApi(command, context, work, dryRun ? { resumable: true } : {});
  for (const { name, sagas: changed, skipped } of results)
    if (id !== undefined && changed.length === 0)
      throw new UserError(
        `the ${name} ${id} is not ${DONE[action]}: ${skipped[0]?.why ?? 'it does not match the filters, such as --reason or --step'}`,
      );
  writeResult(context, options.json, results, () =>
    formatInterventions(results, `${dryRun ? 'would be ' : ''}${DONE[action]}`),
  );
}

/**
 * Returns the names of the sagas that a command applies to, or the user's handlers if they take over the command.
 */
function chooseKinds(routes: ServedRoute[], options: Options, own: OwnSagas | undefined): string[] | OwnSagas {
  const { saga, state, limit, cursor, needsOperator, newest } = options;
  const isPlain = [saga, state, limit, cursor, needsOperator, newest, ...Object.values(filterIn(options))].every(
    (given) => given === undefined,
  );
  if (own && isPlain && routes.some(({ path }) => path === own.route)) return own;
  return kindsIn(routes, saga);
}

/**
 * Fetches the counts of one kind of saga, and up to `limit` of its sagas. The result has a `nextCursor` if there may be
 * more.
 */
async function fetchList(
  api: OperatorApi,
  kind: string,
  asked: Record<string, string>,
  { limit, shown }: { limit: number; shown: Progress },
): Promise<SagaList> {
  let pages = 0;
  const fetchPage = (wanted: number, more: Record<string, string>) => {
    // Ended sagas have no count, so the time left is not known.
    shown.show(`searching the sagas ${kind}: page ${(pages += 1)}, ${limit - wanted} of ${limit} found`);
    const query = new URLSearchParams({ ...asked, limit: String(Math.min(wanted, LARGEST_PAGE)), ...more });
    return api.request<SagaList>({ method: 'GET', path: `/sagas/${kind}?${query.toString()}` });
  };
  const all = await fetchPage(limit, { countEnded: 'true' });
  while (all.nextCursor !== undefined && all.sagas.length < limit) {
    const page = await fetchPage(limit - all.sagas.length, { cursor: all.nextCursor });
    all.sagas.push(...page.sagas);
    all.nextCursor = page.nextCursor;
  }
  return all;
}
