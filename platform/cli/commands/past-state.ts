import { partsIn } from '@tradewind/console/system-parts.ts';
import type { PastState } from '@tradewind/core/aggregates/runtime/past-state.ts';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { escapeControlsInLines } from '@tradewind/run/loader/escape-controls.ts';
import type { Command } from 'commander';
import { apiPath, withApi } from '../api.ts';
import { addCommand } from '../command-help.ts';
import { withHint } from '../id-hints.ts';
import { fetchRoutes, unknownName } from '../served-routes.ts';
import { formatTable } from '../table.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';

/** `tradewind events state`: prints the state of an aggregate at a version or a time. */
export function pastState(parent: Command, context: CommandContext): void {
  addCommand(parent, 'state <aggregate> <id>', {
    summary: 'print the state of an aggregate at a version or a time, and the events that led to it',
    description: 'Name the aggregate as NAME, or as SERVICE.NAME if several services have one of that name.',
    examples: [
      'events state room 101',
      'events state room 101 --at 3',
      'events state room 101 --at 2026-01-31T09:00:00Z --json',
    ],
    exits: { 0: 'printed' },
  })
    .option('--at <version or time>', 'a number of events, or a time with its zone; default: now')
    .action((given: string, id: string, { at, json }: { at?: string; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        const name = chooseAggregate(given, partsIn(await fetchRoutes(api)).aggregates);
        const path = scopedTarget(id, (own) => apiPath`/aggregates/${name}/` + own, { at });
        const past = await api
          .request<PastState>({ method: 'GET', path })
          .catch(async (error: unknown) => Promise.reject(await withHint(api, id, error)));
        writeResult(context, json, past, () => formatPastState(past));
      }),
    );
}

function chooseAggregate(given: string, all: string[]): string {
  const [name, ...others] = all.filter((each) => each === given || each.endsWith(`.${given}`));
  if (name === undefined) throw unknownName('aggregate', given, all);
  if (others.length > 0)
    throw new UserError(`several services have this aggregate: write ${[name, ...others].join(' or ')}`);
  return name;
}

function formatPastState({ version, latest, state, events }: PastState): string {
  const rows = events.map((event) => [
    String(event.version),
    event.time,
    event.type,
    describeAttribution(event),
    JSON.stringify(event.data),
  ]);
  return [
    ...(rows.length > 0 ? [formatTable(['VERSION', 'TIME', 'EVENT', 'BY', 'DATA'], rows)] : []),
    `The state at version ${version} of ${latest}:\n${escapeControlsInLines(JSON.stringify(state, null, 2) ?? 'undefined')}`,
  ].join('\n\n');
}
