import { once } from 'node:events';
import { createProgress, type Progress } from '@tradewind/client/progress.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { moveBack, requireMark } from '@tradewind/run/move/back.ts';
import { checkServers } from '@tradewind/run/move/check.ts';
import type { OldDatabase } from '@tradewind/run/move/ends.ts';
import { takeInventory, type Inventory } from '@tradewind/run/move/inventory.ts';
import { Move, SwitchUnfinished, type Switched } from '@tradewind/run/move/move.ts';
import { openNewServers, type NewServers } from '@tradewind/run/move/new-servers.ts';
import { openOldDatabase } from '@tradewind/run/move/old-database.ts';
import { formatSeconds } from '@tradewind/run/move/pace.ts';
import { movedElsewhere } from '@tradewind/run/move/standing.ts';
import { requireSystemFile, loadSystemAt } from '../../system-file.ts';
import {
  firstLine,
  INTERRUPTED,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import { withOverrides } from '../start.ts';
import { formatInventory } from './format.ts';
import type { MoveRequest } from './request.ts';
import { composeSite, environmentSite, type Site } from './sites.ts';

interface Run {
  request: MoveRequest;
  context: CommandContext;
  system: LoadedSystem;
  old: OldDatabase;
  inventory: Inventory;
  site: Site;
  signal: AbortSignal;
  progress: Progress;
  /** Connects to the new servers, which are closed at the end. */
  connect(): Promise<NewServers>;
  /** Closes all connections of the move. */
  close(): Promise<void>;
  /** Set once the old database is known to be marked. */
  hasMoved: boolean;
}

/** Runs the command. @throws Error in one line */
export async function runMove(request: MoveRequest, context: CommandContext): Promise<void> {
  const run = await openRun(request, context);
  try {
    if (request.back) await goBack(run);
    else if (request.dryRun) await rehearse(run);
    else if (request.copyOnly) await copyOnly(run);
    else await moveWhole(run);
  } catch (error) {
    if (error instanceof SwitchUnfinished || run.hasMoved)
      throw new UncertainOutcome(
        `${firstLine(error)}; the old database may be marked as moved, so run this command again`,
      );
    if (!run.signal.aborted) throw error;
    context.err('The system stays where it was. Run the command again, and it goes on.');
    context.exit(INTERRUPTED);
  } finally {
    await run.close();
  }
}

async function openRun(request: MoveRequest, context: CommandContext): Promise<Run> {
  const file = requireSystemFile(request.file);
  const system = await loadSystemAt(file, context.edition);
  const env = withOverrides(context.env, { DATA: request.data });
  const old = await openOldDatabase(system, env);
  let servers: NewServers | undefined;
  const progress = createProgress(context.screen);
  let closing: Promise<unknown> | undefined;
  const close = async () => void (await (closing ??= Promise.all([old.close(), servers?.close()])));
  try {
    const inventory = await takeInventory(system, old);
    const signal = context.interrupted();
    signal.addEventListener('abort', () => old.abort());
    const terminal = { say: context.err, stopRequested: once(signal, 'abort') };
    const site =
      request.to === 'compose' ? await composeSite(system, env, inventory, terminal) : environmentSite(system, env);
    const mark = await old.readMark();
    if (mark && site.isNew) throw movedElsewhere(mark);
    const connect = async () => (servers = await openNewServers(system, site.destination()));
    for (const schema of inventory.strays)
      context.err(`The schema ${schema} stays behind: no service of ${system.name} owns it.`);
    return { request, context, system, old, inventory, site, signal, progress, connect, close, hasMoved: false };
  } catch (error) {
    await close();
    throw error;
  }
}

async function rehearse({ request, context, system, old, inventory, site, connect }: Run): Promise<void> {
  const standing = (await site.isUp()) ? await checkServers(system, old, await connect()) : undefined;
  const mark = await old.readMark();
  const verdicts = {
    moved: `The system has moved already: to ${mark?.to}, at ${mark?.at}.`,
    'not-running': 'The new servers do not run. The move starts them, and refuses them unless they are empty.',
    empty: 'The new servers are empty.',
    begun: 'The new servers have a part of this from an earlier run, and the move goes on from there.',
  };
  const unmoved = standing?.type !== 'copying' ? 'not-running' : standing.move === undefined ? 'empty' : 'begun';
  const state = mark ? 'moved' : unmoved;
  writeResult(context, request.json, { state, ...inventory }, () =>
    ['The old database has:', ...formatInventory(inventory), verdicts[state], 'Nothing was changed.'].join('\n'),
  );
}

async function beginMove({ request, context, system, old, inventory, signal, progress, connect }: Run): Promise<Move> {
  // On a terminal, a permanent line ends the line of progress, which would otherwise be shown again below it.
  const say = (text: string) => {
    if (context.screen.isTTY) progress.show('');
    progress.say(text);
  };
  const shown = { show: progress.show, say };
  const servers = await connect();
  return Move.begin({ system, old, servers, inventory, maxPauseMs: request.maxPause, signal, progress: shown });
}

async function copyOnly(run: Run): Promise<void> {
  const { request, context, old, inventory, site } = run;
  const mark = await old.readMark();
  if (mark) throw new UserError(`the system has moved already: to ${mark.to}, at ${mark.at}`);
  await site.withServers(async () => (await beginMove(run)).copyHistory());
  const next = 'The history is copied, and `serve` goes on. Without --copy-only, the command makes the switch.';
  writeResult(context, request.json, { state: 'begun', ...inventory }, () => next);
}

async function moveWhole(run: Run): Promise<void> {
  const { request, context, inventory, site } = run;
  let move: Move | undefined;
  await site.arrive({
    async copy() {
      move = await beginMove(run);
      await move.copyHistory();
    },
    async switchOver(servicesWithinMs) {
      const switched = await move?.switchOver(servicesWithinMs);
      if (!switched) return;
      run.hasMoved = true;
      const { mark, pausedMs } = switched;
      writeResult(context, request.json, { state: 'moved', to: mark.to, at: mark.at, pausedMs, ...inventory }, () =>
        describeSwitch(switched, run),
      );
      await run.close();
    },
  });
}

function describeSwitch({ mark, pausedMs }: Switched, { request, inventory, site }: Run): string {
  const needsConfigMap = request.to === 'environment' && inventory.acknowledgements > 0;
  return [
    pausedMs === null
      ? `The system has moved already: to ${mark.to}, at ${mark.at}.`
      : `The system has moved to ${mark.to}. The new services got their data ${formatSeconds(pausedMs)} after the pause began.`,
    'Send all requests to the new gateway, and stop `serve`, which answers 503 from now on.',
    ...(needsConfigMap ? [`The ledger's acknowledgements are in ${site.destination().acknowledgementsFile}.`] : []),
  ].join('\n');
}

async function goBack({ request, context, old, site, connect }: Run): Promise<void> {
  await requireMark(old);
  const dryRun = request.dryRun === true;
  await site.withServers(async () => moveBack(old, await connect(), { dryRun }));
  writeResult(context, request.json, { state: dryRun ? 'moved' : 'back' }, () =>
    dryRun
      ? 'The new services have written nothing, so the system can go back. Nothing was changed.'
      : 'The system is back on the old database, and `serve` goes on. The new services wait until it moves again.',
  );
}
