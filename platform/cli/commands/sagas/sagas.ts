import { sagaStates, type SagaList, type SagaStory } from '@tradewind/sagas/inspection/schemas.ts';
import { Option, type Command } from 'commander';
import { apiPath, Refused, withApi, type OperatorApi } from '../../api.ts';
import { colourStates } from '../../colour-states.ts';
import { addCommand, addCommandGroup } from '../../command-help.ts';
import { suggest } from '../../completion/suggest.ts';
import type { ExtensionDefinition, OwnSagas } from '../../extension.ts';
import { fetchRoutes, unknownName } from '../../served-routes.ts';
import { partsIn } from '../../system-names.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { wholeNumberParser } from '../../whole-number.ts';
import { formatLists, formatStory } from './format.ts';

const LARGEST_PAGE = 200;
const DEFAULT_LIMIT = 50;

interface Options {
  saga?: string;
  state?: string;
  limit?: number;
  json?: true;
}

/** `tradewind sagas`: lists, shows and resumes sagas. */
export function sagas(program: Command, context: CommandContext, { sagas: own }: ExtensionDefinition): void {
  const parent = addCommandGroup(program, 'sagas', {
    summary: 'list sagas, show the history of one, and resume those whose compensation failed',
    examples: ['sagas list', 'sagas list --state cancelled', 'sagas show 7f3a', 'sagas resume 7f3a'],
  });
  for (const add of [list, show, resume]) add(parent, context, own);
}

const sagaOption = ({ system }: CommandContext) =>
  suggest(new Option('--saga <name>', 'only sagas with this name'), system.names.sagas);

function list(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  const [name = 'NAME'] = context.system.names.sagas;
  addCommand(parent, 'list', {
    summary: 'count sagas by state, and list those of a state',
    description:
      'Counts the sagas of each kind by state, and lists some. Open sagas are sorted by how long they have been at their step, ended ones by id. ' +
      'A saga in the state compensation-failed waits for an operator to resume it.',
    examples: [
      'sagas list',
      `sagas list --saga ${name} --state all --limit 500`,
      "sagas list --state compensation-failed --json | jq -r '.[].sagas[].id'",
    ],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .addOption(sagaOption(context))
    .addOption(
      new Option('--state <state>', 'state of the sagas to list; left out, the open ones').choices([
        'open',
        'all',
        ...sagaStates,
      ]),
    )
    .addOption(
      new Option('--limit <n>', `maximum number of sagas of each kind; left out, ${DEFAULT_LIMIT}`).argParser(
        wholeNumberParser(0, 10_000),
      ),
    )
    .action((options: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const { state = 'open', limit = DEFAULT_LIMIT, json } = options;
        const kinds = await chooseKinds(api, options, own);
        if (!Array.isArray(kinds)) return kinds.list(api, context, options);
        const lists = await Promise.all(kinds.map((kind) => fetchList(api, kind, state, limit)));
        writeResult(context, json, lists, () => colourStates(context, formatLists(lists, state)));
      }),
    );
}

function show(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  const [name = 'NAME'] = context.system.names.sagas;
  addCommand(parent, 'show <id>', {
    summary: 'show where a saga stands: its steps, its events and its trace',
    examples: ['sagas show 7f3a', `sagas show 7f3a --saga ${name} --json | jq -r .traceId`],
    exits: { 0: 'shown' },
  })
    .addOption(sagaOption(context))
    .action((id: string, options: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const kinds = await chooseKinds(api, options, own);
        if (!Array.isArray(kinds)) return kinds.show(api, context, { id, ...options });
        const story = await findStory(api, kinds, id);
        writeResult(context, options.json, story, () => colourStates(context, formatStory(story)));
      }),
    );
}

function resume(parent: Command, context: CommandContext, own: OwnSagas | undefined): void {
  addCommand(parent, 'resume <id>', {
    summary: 'try the failed compensation of a saga again',
    examples: [
      'sagas resume 7f3a',
      "sagas list --state compensation-failed --json | jq -r '.[].sagas[].id' | xargs -n1 tradewind sagas resume",
    ],
    changes: true,
    exits: { 0: 'resumed' },
  })
    .addOption(sagaOption(context))
    .action((id: string, options: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const kinds = await chooseKinds(api, options, own);
        if (!Array.isArray(kinds)) return kinds.resume(api, context, { id, ...options });
        const { name } = await findStory(api, kinds, id);
        await api.request({ method: 'POST', path: apiPath`/sagas/${name}/${id}/resume` });
        writeResult(context, options.json, { name, id }, () => `The ${name} ${id} goes on.`);
      }),
    );
}

/**
 * Returns the names of the sagas that a command applies to, or the user's handlers if they take over the command.
 */
async function chooseKinds(
  api: OperatorApi,
  { saga, state, limit }: Options,
  own: OwnSagas | undefined,
): Promise<string[] | OwnSagas> {
  const routes = await fetchRoutes(api);
  const isPlain = [saga, state, limit].every((given) => given === undefined);
  if (own && isPlain && routes.some(({ path }) => path === own.route)) return own;
  const { sagas: names } = partsIn(routes);
  if (saga !== undefined && !names.includes(saga)) throw unknownName('saga', saga, names);
  return saga === undefined ? names : [saga];
}

/**
 * Fetches the counts of one kind of saga, and up to `limit` of its sagas. The result has a `nextCursor` if there may be
 * more.
 */
async function fetchList(api: OperatorApi, kind: string, state: string, limit: number): Promise<SagaList> {
  const fetchPage = (wanted: number, more: Record<string, string>) => {
    const query = new URLSearchParams({ state, limit: String(Math.min(wanted, LARGEST_PAGE)), ...more });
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

/**
 * Fetches a saga's history by id.
 * @throws UserError unless exactly one of the kinds has a saga of that id.
 */
async function findStory(api: OperatorApi, kinds: string[], id: string): Promise<SagaStory> {
  const asked = kinds.map((kind) =>
    api.request<SagaStory>({ method: 'GET', path: apiPath`/sagas/${kind}/${id}` }).catch((error: unknown) => {
      if (error instanceof Refused && error.status === 404) return [];
      throw error;
    }),
  );
  const [story, ...others] = (await Promise.all(asked)).flat();
  if (!story) throw new UserError(`there is no ${kinds.join(' or ') || 'saga'} ${JSON.stringify(id)} (saga-unknown)`);
  if (others.length === 0) return story;
  const names = [story, ...others].map(({ name }) => name);
  throw new UserError(`several sagas have this id: say which with --saga ${names.join(' or ')}`);
}
