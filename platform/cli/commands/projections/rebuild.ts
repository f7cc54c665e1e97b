import { setTimeout as sleep } from 'node:timers/promises';
import { progressBar, createProgress } from '@tradewind/client/progress.ts';
import type { Command } from 'commander';
import { withApi, type OperatorApi } from '../../api.ts';
import { formatNumber } from '../../number-format.ts';
import { addCommand, type CommandHelp } from '../../command-help.ts';
import { colourStates } from '../../colour-states.ts';
import { INTERRUPTED, UserError, type CommandContext } from '../../terminal.ts';
import type { Outcome, Projection, Projections } from './projection.ts';
import { fetchRebuild, formatRebuild, isInProgress, type Rebuild } from './rebuild-state.ts';

const POLL_INTERVAL_MS = 200;
/** The progress rate is computed over this many of the latest polls. */
const RATE_SAMPLES = 25;
const NO_CANDIDATE = 'there is no new generation to switch to';

interface Options {
  wait: boolean;
  json?: true;
  fromScratch?: true;
  acceptDifferences?: true;
}

const exits: CommandHelp['exits'] = {
  0: 'switched; with --no-wait: begun',
  1: 'the new generation differs from the live one, or the rebuild failed; the live one stays, and the new one is kept. For your own tables: events are parked',
  [INTERRUPTED]: 'interrupted; the rebuild goes on',
};

export function rebuild(parent: Command, context: CommandContext, projections: Projections): void {
  const description = `Folds the log into a new generation, while readers go on using the live one. It then compares the two, and switches over if they are equal.
The previous generation is kept. An interrupted rebuild continues where it stopped.
A projection into your own tables is emptied and filled in place instead, and its queries answer 503 meanwhile.`;
  addRebuildCommand(parent, projections, 'rebuild', {
    summary: 'fold the log into a new generation, compare it with the one in use, and switch over',
    description,
    examples: [`projections rebuild ${projections.example}`, `projections rebuild ${projections.example} --no-wait`],
    exits,
    changes: true,
  })
    .option('--from-scratch', 'rebuild from the start of the log, instead of resuming an interrupted rebuild')
    .action((given: string, options: Options, command: Command) =>
      withApi(command, context, (api) =>
        projections.runOn(api, { ...options, given }, (projection) =>
          runRebuild(api, context, projection, { ...options, from: options.fromScratch ? 'scratch' : 'candidate' }),
        ),
      ),
    );
}

/** Adds `projections switch`. It refuses if no new generation exists, since its request would then start a rebuild. */
export function switchTo(parent: Command, context: CommandContext, projections: Projections): void {
  addRebuildCommand(parent, projections, 'switch', {
    summary: 'switch to a new generation that is not live yet, because it differs or its rebuild failed',
    description:
      'Catches the new generation up with the log, compares it with the live one again, and switches to it. If the two differ, it switches only with --accept-differences.',
    examples: [`projections switch ${projections.example} --accept-differences`],
    exits,
    changes: true,
  }).action((given: string, options: Options, command: Command) =>
    withApi(command, context, async (api) => {
      let hasCandidate = false;
      await projections.runOn(api, { ...options, given }, async (projection) => {
        const state = await fetchRebuild(api, projection, { countsRows: false });
        if (state.generations.some((each) => each.name === 'candidate' && each.version === state.version)) {
          hasCandidate = true;
          return runRebuild(api, context, projection, { ...options, from: 'candidate' });
        }
        if (!projection.name.startsWith(`${given}.`)) throw new UserError(NO_CANDIDATE);
        return { value: state, text: 'There is no new generation.' };
      });
      if (!hasCandidate) throw new UserError(NO_CANDIDATE);
    }),
  );
}

export function rollback(parent: Command, context: CommandContext, projections: Projections): void {
  addRebuildCommand(parent, projections, 'rollback', {
    summary: 'go back to the generation that was live before the last switch',
    description:
      'Catches the previous generation up with the log, and switches back to it. The two differ unless the last rebuild changed nothing: review the differences, then accept them.',
    examples: [
      `projections rollback ${projections.example}`,
      `projections rollback ${projections.example} --accept-differences`,
    ],
    exits,
    changes: true,
  }).action((given: string, options: Options, command: Command) =>
    withApi(command, context, (api) =>
      projections.runOn(api, { ...options, given }, (projection) =>
        runRebuild(api, context, projection, { ...options, from: 'retired' }),
      ),
    ),
  );
}

function addRebuildCommand(parent: Command, projections: Projections, name: string, manual: CommandHelp): Command {
  return addCommand(parent, name, manual)
    .addArgument(projections.argument())
    .option('--accept-differences', 'switch over even if the generation differs from the live one')
    .option('--no-wait', 'return at once, without waiting for the rebuild to end');
}

async function runRebuild(
  api: OperatorApi,
  context: CommandContext,
  projection: Projection,
  { wait, acceptDifferences, from }: Options & { from: string },
): Promise<Outcome> {
  const begun = await api.request<Rebuild>({
    method: 'POST',
    path: `${projection.path}/rebuild?from=${from}&acceptDifferences=${acceptDifferences === true}`,
  });
  const ended = wait ? await untilEnded(api, context, projection) : begun;
  const isInterrupted = wait && isInProgress(ended);
  if (isInterrupted) context.exit(INTERRUPTED);
  if (hasFailed(ended) || (wait && ended.state === 'discarded')) context.exit(1);
  return { value: ended, text: colourStates(context, formatRebuild(ended, projection)), isInterrupted };
}

function hasFailed({ state, error }: Rebuild): boolean {
  return state === 'failed' || state === 'differs' || (state === 'done' && error?.code === 'events-parked');
}

async function untilEnded(
  api: OperatorApi,
  { screen, interrupted }: CommandContext,
  projection: Projection,
): ReturnType<typeof fetchRebuild> {
  const stop = interrupted();
  const shown = createProgress(screen);
  const looks: { at: number; records: number }[] = [];
  for (;;) {
    const state = await fetchRebuild(api, projection, { countsRows: false });
    looks.push({ at: performance.now(), records: state.records });
    if (looks.length > RATE_SAMPLES) looks.shift();
    shown.show(
      `rebuilding  ${progressBar(state.records, Math.max(state.total, state.records))}${formatRate(looks, state)}`,
    );
    if (!isInProgress(state) || stop.aborted) {
      shown.end();
      return { ...state, generations: (await fetchRebuild(api, projection)).generations };
    }
    await sleep(POLL_INTERVAL_MS, undefined, { signal: stop }).catch(() => undefined);
  }
}

/** Formats a rebuild's progress, such as ` 51,200/s, 12 s left`, or the error that it is waiting out. */
function formatRate(looks: { at: number; records: number }[], { records, total, error }: Rebuild): string {
  if (error) return `  ${error.code}`;
  const [first, last] = [looks[0], looks.at(-1)];
  if (!first || !last || last.records <= first.records) return '';
  const perSecond = (last.records - first.records) / ((last.at - first.at) / 1_000);
  return `  ${formatNumber(Math.round(perSecond))}/s, ${formatNumber(Math.ceil(Math.max(0, total - records) / perSecond))} s left`;
}
