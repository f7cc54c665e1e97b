import { readFileSync } from 'node:fs';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { createProgress } from '@tradewind/client/progress.ts';
import { formatCheckResult } from '@tradewind/ledger/format.ts';
import { exitCode } from '@tradewind/ledger/check-result.ts';
import { waitUntilSettled } from '@tradewind/ledger/wait.ts';
import { ledgerJob } from '@tradewind/kubernetes/job/ledger.ts';
import { Option, type Command } from 'commander';
import { parseDuration } from '../duration.ts';
import { formatNumber } from '../number-format.ts';
import { addCommandGroup, addCommand } from '../command-help.ts';
import { runCommandInCluster } from '../run-command-in-cluster.ts';
import { loadSystemOf } from '../system-file.ts';
import { resolveTarget } from '../target.ts';
import { connectionInfoOf } from '../connection-info.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  wait: number;
  acknowledged?: string[];
  allowInFlight?: true;
  json?: true;
}

/** `tradewind ledger check`: checks the general invariants, and those that the running system declares. */
export function ledger(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'ledger', {
    summary: "check the platform's books",
    examples: ['ledger check --wait 60s'],
  });
  addCommand(parent, 'check', {
    summary: 'print one line for each invariant of the whole platform',
    description:
      'Reads stores, log and views, and prints one line for each invariant: the general ones, and those of the system. ' +
      'Sagas that have not ended count as in flight, and are not checked.',
    examples: [
      'ledger check',
      'ledger check --wait 60s',
      "ledger check --json | jq '.invariants[] | select(.holds | not)'",
    ],
    exits: {
      0: 'every invariant holds, and nothing is in flight',
      1: 'an invariant is broken',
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
      'files with the ids of sagas or aggregates that clients were told were accepted, one on each line; each must exist',
    )
    .option('--allow-in-flight', 'end with 0 instead of 3: for a scheduled check of a platform that is never idle')
    .action(async ({ wait, acknowledged, allowInFlight, json }: Options, command: Command) => {
      const place = resolveTarget(command, context);
      const ids = acknowledged?.flatMap(readIds);
      const flags = [json && '--json', allowInFlight && '--allow-in-flight'].filter((flag) => flag !== undefined);
      if (place.type === 'kubernetes')
        return runCommandInCluster(place.cluster, ledgerJob(ids, `${wait}ms`, ...flags), context);
      // This module is slow to load, so it is imported lazily to keep `--help` fast.
      const { openLedger } = await import('@tradewind/access/ledger.ts');
      const { databasesOf } = await import('@tradewind/access/databases.ts');
      const system = await loadSystemOf(place, context);
      const opened = await openLedger(system, await connectionInfoOf(place, context.env, databasesOf(system)));
      const shown = createProgress(context.screen);
      try {
        const verdict = await waitUntilSettled(
          async () => {
            const judged = await opened.check(ids && (() => ids));
            if (wait > 0) shown.show(`in flight ${formatNumber(judged.inFlight)}`);
            return judged;
          },
          { clock: systemClock, waitMs: wait },
        );
        shown.end();
        writeResult(context, json, verdict, () => formatCheckResult(verdict));
        context.exit(allowInFlight && verdict.holds ? 0 : exitCode(verdict));
      } finally {
        await opened.close();
      }
    });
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
