import { accessSync, constants, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import type { OldVersion } from '@tradewind/simulator/old-version.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { quoteIfNeeded } from '@tradewind/run/os/shell-quote.ts';
import { chooseSystemFile, findSystemFile } from '../system-file.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

interface Options {
  seeds: number;
  from: number;
  seed?: number;
  about?: string;
  trace?: string;
  log?: string;
  page?: string;
  threads?: number;
  statistics?: true;
  restores?: true;
  against?: string;
  order?: string[];
  rollback: boolean;
  json?: true;
}

const MAX_SEED = 2 ** 31;
/** The default cap on threads, since each thread holds the whole system in memory. */
const USUAL_MAX_THREADS = 8;

/** `tradewind simulate`: runs a system under seeded faults, and reports the first breach. */
export function simulate(program: Command, context: CommandContext): void {
  const number = (flags: string, description: string, low: number, high = MAX_SEED) =>
    new Option(flags, description).argParser(wholeNumberParser(low, high));
  addCommand(program, 'simulate [file]', {
    summary: 'crash a system by seed, and tell the story of what breaks',
    description:
      'Runs every service of a system in one thread, on virtual time, under the workload and the faults that a seed decides. ' +
      'The first breach of an invariant is shrunk, and told as a story. It needs no database and no broker. ' +
      'The system is the one that the file declares, or else ./system.ts (.mts, .js, .mjs), or else the shop.',
    examples: [
      'simulate',
      'simulate --seeds 2000',
      'simulate --seed 17 --page story.html',
      'simulate --against v1.4.0',
    ],
    exits: {
      0: 'no seed has a breach',
      1: 'a seed has a breach, a `sometimes` of the workload is never true, or some code cannot be replayed',
    },
  })
    .addOption(number('--seeds <n>', 'how many seeds to play', 1).default(100))
    .addOption(number('--from <n>', 'the first seed to play', 0).default(1))
    .addOption(number('--seed <n>', 'replay this seed', 0).conflicts(['seeds', 'from']))
    .option('--about <id>', 'with --seed: show each port call that concerns this saga or aggregate')
    .option('--trace <file>', 'with --seed: write all port calls to this file')
    .option('--log <file>', 'with --seed: write the records of the log to this file, as lines of JSON')
    .option('--page <file>', 'write the diagram of a breach to this file (default: in a temporary file)')
    .addOption(
      number(
        '--threads <n>',
        `number of worker threads (default: one for each core, ${USUAL_MAX_THREADS} at most)`,
        1,
        256,
      ),
    )
    .option('--restores', 'in each seed, put databases back or lose the log, and have an operator run `recover`')
    .addOption(
      new Option(
        '--against <ref>',
        'in each seed, upgrade from this git ref or folder, and perhaps roll back',
      ).conflicts('restores'),
    )
    .option('--order <services>', 'with --against: upgrade these services in this order, as in billing,sales', (text) =>
      text.split(','),
    )
    .option('--no-rollback', 'with --against: never roll back')
    .option('--statistics', 'count faults by kind, and port calls')
    .action(async (given: string | undefined, options: Options) => {
      checkOptions(options);
      const { report, lines } = await play(given, options, context);
      writeResult(context, options.json, report, () => lines.join('\n'));
      context.exit(report.holds ? 0 : 1);
    });
}

async function play(given: string | undefined, options: Options, context: CommandContext) {
  const {
    seeds: count,
    from,
    seed,
    about,
    trace,
    log,
    page,
    statistics,
    restores,
    against,
    order = [],
    rollback,
  } = options;
  // These modules are slow to load, so they are imported lazily to keep `--help` fast.
  const { runCommand } = await import('@tradewind/simulator/run-command.ts');
  const { withOldVersion } = await import('@tradewind/simulator/old-version.ts');
  const file =
    chooseSystemFile(given) ??
    chooseSystemFile(context.env['TRADEWIND_SYSTEM'] || undefined) ??
    context.edition.system.file;
  const flags = [
    restores && '--restores',
    against !== undefined && `--against ${quoteIfNeeded(against)}`,
    order.length > 0 && `--order ${quoteIfNeeded(order.join())}`,
    !rollback && '--no-rollback',
  ];
  const run = (old?: OldVersion) =>
    runCommand({
      file,
      scenarios: [restores ? 'restores' : 'platform'],
      release: old && { old, order, rollsBack: rollback },
      seeds: seed === undefined ? { from, count } : { seed, about, trace, log },
      threads: options.threads ?? Math.min(USUAL_MAX_THREADS, availableParallelism()),
      page,
      statistics,
      progress: createProgress(context.screen),
      replayCommand: (broken) =>
        ['npx tradewind simulate', toArgument(given), ...flags, `--seed ${broken}`].filter(Boolean).join(' '),
    });
  return against === undefined ? run() : withOldVersion(file, against, run);
}

/** @throws UserError */
function checkOptions({ seed, about, trace, log, page, against, order, rollback }: Options): void {
  if (against === undefined && (order || !rollback)) throw new UserError('--order and --no-rollback go with --against');
  if (seed === undefined && (about ?? trace) !== undefined) throw new UserError('--about and --trace go with --seed');
  if (seed === undefined && log !== undefined) throw new UserError('--log goes with --seed');
  [trace, log, page].filter((file) => file !== undefined).forEach(checkWritable);
}

/**
 * Checks that an output file is writable before the seeds are played, which may take long.
 * @throws UserError
 */
function checkWritable(file: string): void {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isDirectory()) throw new UserError(`${file} is a folder: name a file`);
  try {
    accessSync(found ? file : path.dirname(file), constants.W_OK);
  } catch {
    throw new UserError(`${file} cannot be written: its folder is missing, or is not yours`);
  }
}

/** Formats the system's file as a shell argument; empty if it is the file that is used by default. */
function toArgument(file: string | undefined): string {
  if (file === undefined || path.resolve(file) === findSystemFile('.')) return '';
  return quoteIfNeeded(file.startsWith('-') ? `./${file}` : file);
}
