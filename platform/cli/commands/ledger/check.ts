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
import { openServers } from '../../installation/connect.ts';
import { findInstallation } from '../../installation/find.ts';
import type { Installation } from '../../installation/installation.ts';
import type { ClusterCommand } from '../../installation/job.ts';
import { formatNumber } from '../../number-format.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { chooseLedgerCronJob, findAlsoRunning } from './running.ts';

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
      await using installation = findInstallation(command, context);
      const gauge = await openBreachGauge(context.env, systemClock);
      try {
        await installation.runAtServers(
          () => run(installation, options, context, gauge),
          () => describeJob(installation, options, context),
        );
      } finally {
        gauge?.close();
      }
    });
}

async function run(
  installation: Installation,
  options: Options,
  context: CommandContext,
  gauge?: BreachGauge,
): Promise<void> {
  const verdict = await checkUntilSettled(installation, options, context);
  writeResult(context, options.json, verdict, () => formatCheckResult(verdict));
  const passes = verdict.holds ? options.allowInFlight : await gauge?.report();
  context.exit(passes ? 0 : exitCode(verdict));
}

async function checkUntilSettled(installation: Installation, options: Options, { screen }: CommandContext) {
  const { wait } = options;
  const ids = options.acknowledged?.flatMap(readIds);
  const state = stateOf(installation, options);
  const showsInFlight = wait > 0 || screen.isTTY === true;
  const shown = createProgress(screen, { keepsLast: showsInFlight });
  const onProgress = showSteps(shown);
  await using servers = await openServers(installation);
  const settled = await waitUntilSettled(
    async () => {
      const judged = await servers.checkLedger(ids && (() => ids), { state, onProgress });
      if (showsInFlight) shown.show(`in flight ${formatNumber(judged.inFlight)}`);
      return judged;
    },
    { clock: systemClock, waitMs: wait },
  );
  const running = await installation.listRunning();
  shown.end();
  return { ...settled, ...findAlsoRunning(servers.system, installation.systemFile, running) };
}

/** Describes the same check as a Job. The Job is told what runs in its namespace, since it may not ask Kubernetes. */
async function describeJob(
  installation: Installation,
  { wait, acknowledged, allowInFlight, json, state }: Options,
  context: CommandContext,
): Promise<ClusterCommand> {
  const ids = acknowledged?.flatMap(readIds);
  if (state !== undefined)
    throw new UserError(
      'in a cluster only the scheduled check keeps a state: leave out --state, or see docs/build/invariants.md',
    );
  const flags = [json && '--json', allowInFlight && '--allow-in-flight'].filter((flag) => flag !== undefined);
  const [cronJob, running] = await Promise.all([chooseLedgerCronJob(context), installation.listRunning()]);
  const env = { RUNNING_SERVICES: running.map(({ service }) => service).join() };
  return { ...ledgerJob(ids, `${wait}ms`, ...flags), cronJob, env };
}

function stateOf(installation: Installation, { state, fullEvery }: Options) {
  if (state === undefined) return undefined;
  if (state === '') throw new UserError('--state needs the name of a file');
  const code = digestSources(path.dirname(installation.systemFile));
  return { file: path.resolve(state), fullEveryMs: fullEvery, code };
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
