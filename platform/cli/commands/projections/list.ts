import { describeCondition, type Condition } from '@tradewind/core/views/life-cycle/condition.ts';
import { describeGap, type Gap } from '@tradewind/core/views/life-cycle/gap.ts';
import type { Log } from '@tradewind/log/port.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import type { Command } from 'commander';
import { withApi, type OperatorApi } from '../../api.ts';
import { colourStates } from '../../colour-states.ts';
import { addCommand } from '../../command-help.ts';
import { withBrokers } from '../../installation/connect.ts';
import { formatNumber } from '../../number-format.ts';
import { formatTable } from '../../table.ts';
import { writeResult, type CommandContext } from '../../terminal.ts';
import type { Projection, Projections } from './projection.ts';
import { fetchRebuild, type Generation, type Rebuild } from './rebuild-state.ts';

/** The table counts no more rows of a view than this. JSON has the exact number. */
const MAX_COUNTED = 1_000_000;

interface Listed {
  name: string;
  behind: number;
  condition?: Condition;
  rebuild: Rebuild;
  generations: Generation[];
  gaps?: Gap[];
}

export function list(parent: Command, context: CommandContext, projections: Projections): void {
  addCommand(parent, 'list', {
    summary: 'list views with how far each is behind the log, its generations and its last rebuild',
    description:
      'Lists views and other read models with how far each is behind the log, its generations (live, new and previous) and its last rebuild.',
    examples: ['projections list', "projections list --json | jq '.[].behind'"],
    exits: { 0: 'listed' },
  }).action(({ json }: { json?: true }, command: Command) => {
    const print = (log?: Log) =>
      withApi(command, context, async (api) => {
        const all = await projections.fetchAll(api);
        const listed = await Promise.all(all.map((each) => describe(api, each, log, json)));
        writeResult(context, json, listed, () => colourStates(context, formatListed(listed, all)));
      });
    // A view reports its own lag. The lag of a hand-written read model must be read from the log.
    return projections.own.length === 0 ? print() : withBrokers(command, context, ({ log }) => print(log));
  });
}

async function describe(
  api: OperatorApi,
  projection: Projection,
  log: Log | undefined,
  isExact = false,
): Promise<Listed> {
  const { name, group } = projection;
  const path = isExact ? projection.path : `${projection.path}?countUpTo=${MAX_COUNTED + 1}`;
  if (!log || group === undefined) return { ...(await api.request<Listed>({ method: 'GET', path })), name };
  const { generations, ...rebuild } = await fetchRebuild(api, projection);
  return { name, behind: await totalLag(log, group), rebuild, generations };
}

function formatRows(rows: number): string {
  return rows === MAX_COUNTED + 1 ? `${formatNumber(MAX_COUNTED)}+` : formatNumber(rows);
}

function formatListed(listed: Listed[], all: Projection[]): string {
  if (listed.length === 0) return 'This system has no view.';
  const fields = all.map(({ row }) => `${row}s`);
  const states = listed.map(({ name, behind, rebuild }) => [
    name,
    formatNumber(behind),
    rebuild.state,
    formatNumber(rebuild.records),
    rebuild.endedAt ?? '',
  ]);
  const generations = listed.flatMap((each, index) =>
    each.generations.map((generation) => [
      `${each.name} ${generation.version === undefined ? '' : `v${generation.version} `}${generation.name}`,
      formatRows(Number(generation[fields[index] ?? ''])),
      formatNumber(generation.records),
    ]),
  );
  const rowsHead = new Set(fields).size === 1 ? String(fields[0]).toUpperCase() : 'ROWS';
  return [
    formatTable(['PROJECTION', 'BEHIND', 'REBUILD', 'RECORDS', 'ENDED'], states),
    formatTable(['GENERATION', rowsHead, 'RECORDS'], generations),
    ...listed.flatMap(({ name, rebuild: { error } }) =>
      error && ['events-parked', 'log-incomplete'].includes(error.code) ? `${name}: ${error.detail}` : [],
    ),
    ...listed.flatMap(({ name, condition }) =>
      condition === 'being-built' || condition === 'lacks-parked-events'
        ? `${name}: ${describeCondition(condition)}`
        : [],
    ),
    ...listed.flatMap(({ name, gaps = [] }) => gaps.map((gap) => describeGap(name, gap))),
  ].join('\n\n');
}
