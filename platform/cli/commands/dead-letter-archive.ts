import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import { deadLettersPath, reportPath } from '@tradewind/core/commands/dead-letters/describe.ts';
import type { ArchivedLetter } from '@tradewind/core/commands/dead-letters/schemas.ts';
import type { CommandReport } from '@tradewind/core/commands/report.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { DeadLetter } from '@tradewind/tasks/port.ts';
import { Argument, Option, type Command } from 'commander';
import { withApi, type OperatorApi } from '../api.ts';
import { addCommand } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { formatNumber } from '../number-format.ts';
import { fetchRoutes } from '../served-routes.ts';
import { formatTable } from '../table.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

/** The most commands that are looked up for one list, and how many of them at a time. */
const MAX_REPORTS = 1_000;
const REPORTS_AT_ONCE = 10;
const LARGEST_PAGE = 200;

type Marks = Pick<CommandReport, 'superseded' | 'saga'>;

/** Asks the services what has become of the commands of dead letters. If they do not answer, the letters stay unmarked. */
export async function withReports<Letter extends DeadLetter & { queue: string }>(
  letters: Letter[],
  command: Command,
  context: CommandContext,
): Promise<(Letter & Marks)[]> {
  if (letters.length === 0) return letters;
  const paths = letters.map(({ queue, envelope }) => reportPath(queue, envelope));
  const marks = new Map<string, Marks>();
  const ask = async (api: OperatorApi, path: string) => {
    const { status, body } = await api.send({ method: 'GET', path });
    const { superseded, saga } = status === 200 ? (body as CommandReport) : {};
    marks.set(path, { ...(superseded && { superseded }), ...(saga && { saga }) });
  };
  const askAll = (api: OperatorApi) =>
    mapInBatches([...new Set(paths)].slice(0, MAX_REPORTS), REPORTS_AT_ONCE, (path) => ask(api, path));
  await withApi(command, context, askAll, { retryWindowMs: 0 }).catch(() => undefined);
  return letters.map((letter, at) => ({ ...letter, ...marks.get(paths[at] ?? '') }));
}

export function archive(parent: Command, context: CommandContext): void {
  const { queues } = context.system.names;
  const [some = 'QUEUE'] = queues;
  addCommand(parent, 'archive', {
    summary: 'give up dead letters for good; they stay on record, with who archived them and why',
    description:
      'Takes dead letters out of their queue for good, and keeps them on record with your name and the reason. ' +
      'A saga that still waits for such a command sends it again: end its step with `sagas skip`.',
    examples: [
      `dead-letters archive ${some} 17 18 --reason "sent by hand"`,
      `dead-letters archive ${some} --all --reason "test data"`,
    ],
    changes: true,
    exits: { 0: 'archived', 1: 'some of those ids are not dead letters of this queue; the others were archived' },
  })
    .addArgument(suggest(new Argument('<queue>', 'name of the queue'), queues))
    .argument('[ids...]', 'ids of the dead letters, as `list` shows them')
    .requiredOption('--reason <text>', 'why they are given up')
    .option('--all', 'archive every dead letter of the queue')
    .action(
      (queue: string, given: string[], options: { reason: string; all?: true; json?: true }, command: Command) => {
        const { reason, all, json } = options;
        if (all ? given.length > 0 : given.length === 0) throw new UserError('say which dead letters: ids, or --all');
        const ids = [...new Set(given)];
        return withApi(command, context, async (api) => {
          const count = await requestArchive(api, queue, { reason, ...(all ? { all } : { ids }) });
          if (count < ids.length) context.exit(1);
          const of = all ? '' : ` of ${formatNumber(ids.length)}`;
          const result = { queue, archived: count, ...(!all && { asked: ids.length }) };
          writeResult(context, json, result, () => `${formatNumber(count)}${of} archived from ${queue}`);
        });
      },
    );
}

async function requestArchive(api: OperatorApi, queue: string, body: object): Promise<number> {
  const { archives } = partsIn(await fetchRoutes(api));
  if (!archives.some((service) => queue.startsWith(`${service}.`)))
    throw new UserError(`no service with an event store has the queue ${queue}; \`tradewind status\` lists the queues`);
  const request = { method: 'POST', path: `${deadLettersPath(queue)}/archive`, body: { queue, ...body } };
  for (let count = 0; ;) {
    const page = await api.request<{ archived: number; complete: boolean }>(request);
    count += page.archived;
    if (page.complete || page.archived === 0) return count;
  }
}

export function archived(parent: Command, context: CommandContext): void {
  addCommand(parent, 'archived', {
    summary: 'list archived dead letters, newest first, with who archived them and why',
    examples: ['dead-letters archived', 'dead-letters archived --limit 500 --json'],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .addOption(
      new Option('--limit <n>', 'maximum number of dead letters for each service')
        .argParser(wholeNumberParser(1, 100_000))
        .default(100),
    )
    .action(({ limit, json }: { limit: number; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        const { archives } = partsIn(await fetchRoutes(api));
        const letters = (await Promise.all(archives.map((service) => fetchArchive(api, service, limit)))).flat();
        const { keyName = 'correlation' } = context.system;
        const heads = ['QUEUE', 'ID', 'DIED', keyName.toUpperCase(), 'ERROR', 'ARCHIVED', 'BY', 'WHY'];
        writeResult(context, json, letters, () =>
          letters.length === 0 ? 'No dead letter is archived.' : formatTable(heads, letters.map(toRow)),
        );
      }),
    );
}

async function fetchArchive(api: OperatorApi, service: string, limit: number): Promise<ArchivedLetter[]> {
  const letters: ArchivedLetter[] = [];
  for (let after = ''; letters.length < limit;) {
    const path = `/dead-letters/${service}/archive?limit=${Math.min(limit - letters.length, LARGEST_PAGE)}${after}`;
    const page = await api.request<{ letters: ArchivedLetter[]; nextCursor?: string }>({ method: 'GET', path });
    letters.push(...page.letters);
    if (page.nextCursor === undefined) break;
    after = `&cursor=${page.nextCursor}`;
  }
  return letters;
}

function toRow({ queue, id, diedAt, envelope, error, archived: { at, by, reason } }: ArchivedLetter): string[] {
  const { correlationid } = asRecord(envelope);
  return [
    queue,
    id,
    diedAt,
    typeof correlationid === 'string' ? correlationid : '',
    error,
    at,
    describePrincipal(by),
    reason,
  ];
}
