import { readFileSync } from 'node:fs';
import path from 'node:path';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { createProgress, showSteps } from '@tradewind/client/progress.ts';
import { openBreachGauge, type BreachGauge } from '@tradewind/kubernetes/job/breach-gauge.ts';
import { ledgerJob } from '@tradewind/kubernetes/job/ledger.ts';
import { digestSources } from '@tradewind/run/running-system/source-digest.ts';
import { exitCode } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { parseDuration } from '../../duration.ts';
import { formatNumber } from '../../number-format.ts';
import { runCommandInCluster } from '../../run-command-in-cluster.ts';
import { systemFileOf } from '../../system-file.ts';
import { resolveTarget, type PlatformTarget } from '../../target.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { withLedger } from './connect.ts';
import { chooseLedgerCronJob, describeRunning, findAlsoRunning } from './running.ts';

const FULL_EVERY = '7d';

interface Options {
  wait: number;
  acknowledged?: string[];
  allowInFlight?: true;
  state?: string;
  fullEvery: number;
  json?: true;
}

/** `tradewind ledger check`: checks the general invariants, and those that the running system declares. */
export function check(parent: Command, context: CommandContext): void {
  addCommand(parent, 'check', {
    summary: 'print one line for each invariant of the whole platform',
    description:
      'Reads stores, log and views, and prints one line for each invariant: the general ones, and those of the system. ' +
      'Sagas that have not ended count as in flight, and are not checked.',
    examples: [
      'ledger check',
      'ledger check --wait 60s',
      'ledger check --state ledger.state',
      "ledger check --json | jq '.invariants[] | select(.holds | not)'",
    ],
    exits: {
      0: 'every invariant holds, and nothing is in flight',
      1: 'an invariant is broken, by a breach that is not acknowledged',
      3: 'nothing is broken, but something is still in flight',
    },
  })
    .addOption(
      new Option('--wait <duration>', 'maximum time to wait until nothing is in flight')
        .argParser(parseDuration)
        .default(0, 'not at all'),
    )
    .option(
      '--acknowledged <file...>',
      'files with ids of sagas or aggregates, one on each line, whose requests were accepted; the check fails if one does not exist',
    )
    .option('--allow-in-flight', 'end with 0 instead of 3: for a scheduled check of a platform that is never idle')
    .option(
      '--state <file>',
      'continue from the check that wrote this file, and read only new data; old data that was changed in place is not seen',
    )
    .addOption(
      new Option('--full-every <duration>', 'with --state: read everything again once the last full check is this old')
        .argParser(parseDuration)
        .default(parseDuration(FULL_EVERY), FULL_EVERY),
    )
    .action(async (options: Options, command: Command) => {
      const place = resolveTarget(command, context);
      const gauge = await openBreachGauge(context.env, systemClock);
      await run(place, options, context, gauge).finally(gauge?.close);
    });
}

async function run(
  place: PlatformTarget,
  options: Options,
  context: CommandContext,
  gauge?: BreachGauge,
): Promise<void> {
  const { wait, allowInFlight, json } = options;
  const ids = options.acknowledged?.flatMap(readIds);
  const state = stateOf(place, options, context);
  const flags = [json && '--json', allowInFlight && '--allow-in-flight'].filter((flag) => flag !== undefined);
  if (place.type === 'kubernetes') {
    const [cronJob, env] = await Promise.all([chooseLedgerCronJob(context), describeRunning(place.cluster)]);
    return runCommandInCluster(place.cluster, { ...ledgerJob(ids, `${wait}ms`, ...flags), cronJob, env }, context);
  }
  const shown = createProgress(context.screen, { keepsLast: wait > 0 || context.screen.isTTY === true });
  const onProgress = showSteps(shown);
  const verdict = await withLedger(place, context, async (ledger, system) => {
    const settled = await waitUntilSettled(
      async () => {
        const judged = await ledger.check(ids && (() => ids), { state, onProgress });
        if (wait > 0 || context.screen.isTTY) shown.show(`in flight ${formatNumber(judged.inFlight)}`);
        return judged;
      },
      { clock: systemClock, waitMs: wait },
    );
    return { ...settled, ...(await findAlsoRunning(system, place, context)) };
  });
  shown.end();
  writeResult(context, json, verdict, () => formatCheckResult(verdict));
  const passes = verdict.holds ? allowInFlight : await gauge?.report();
  context.exit(passes ? 0 : exitCode(verdict));
}

function stateOf(place: PlatformTarget, { state, fullEvery }: Options, { edition }: CommandContext) {
  if (state === undefined) return undefined;
  if (state === '') throw new UserError('--state needs the name of a file');
  if (place.type === 'kubernetes')
    throw new UserError(
      'in a cluster only the scheduled check keeps a state: leave out --state, or see docs/build/invariants.md',
    );
  const systemFile = systemFileOf(place.type === 'folder' ? place.platform : undefined, edition);
  return { file: path.resolve(state), fullEveryMs: fullEvery, code: digestSources(path.dirname(systemFile)) };
}

function readIds(file: string): string[] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean);
  } catch {
    throw new UserError(`${file} cannot be read`);
  }
}
