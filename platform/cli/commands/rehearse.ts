import { statSync } from 'node:fs';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { findInstallation } from '../installation/find.ts';
import { requireSystemFile } from '../system-file.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

interface Options {
  against: string;
  sagas: number;
  sample?: number;
  seed?: number;
  accepted?: string;
  json?: true;
}

const ACCEPTED_FILE = 'accepted-differences.ts';

/** `tradewind rehearse`: runs the new code beside the old on real data, and changes nothing. */
export function rehearse(program: Command, context: CommandContext): void {
  addCommand(program, 'rehearse [file]', {
    summary: 'try new code on real data, without writing to it',
    description:
      'Folds all aggregates and views with the deployed code and with the new, and plays the open sagas to their end on simulated ports. It shows what differs. ' +
      'It only reads the event stores, calls nobody, and shows no personal field. ' +
      'The new code is the system that the file declares, or else ./system.ts (.mts, .js, .mjs).',
    examples: [
      'rehearse --against v1.4.0',
      'rehearse --against v1.4.0 --sample 5',
      '--topology database rehearse --against ../deployed',
    ],
    exits: { 0: 'nothing differs, or the report has only notes and accepted differences', 1: 'something differs' },
  })
    .requiredOption('--against <ref>', 'the deployed code: a git ref, or a folder')
    .addOption(
      new Option('--sagas <n>', 'the most open sagas to play').argParser(wholeNumberParser(0, 10_000)).default(200),
    )
    .addOption(
      new Option('--sample <percent>', 'fold only this share of the aggregates and rows').argParser(
        wholeNumberParser(1, 100),
      ),
    )
    .addOption(
      new Option('--seed <n>', 'with --sample: choose another sample (default: 1)').argParser(
        wholeNumberParser(0, 2 ** 31),
      ),
    )
    .option('--accepted <file>', `the differences that are meant (default: ${ACCEPTED_FILE} beside the system)`)
    .action(async (given: string | undefined, options: Options, command: Command) => {
      const { against, sagas, json } = options;
      const file = requireSystemFile(given);
      const [sample, acceptedFile] = [toSample(options), findAcceptedFile(options.accepted, file)];
      await using installation = findInstallation(command, context);
      // These modules are slow to load, so they are imported lazily to keep `--help` fast.
      const { withOldVersion } = await import('@tradewind/simulator/old-version.ts');
      const { formatRehearsal, runRehearsal } = await import('@tradewind/simulator/rehearsal/run-rehearsal.ts');
      const { databaseName } = await import('@tradewind/core/services/access.ts');
      const urlOf = installation.locateDatabases();
      const findStore = (service: string) => urlOf(databaseName(service));
      const rehearsal = await withOldVersion(file, against, (old) =>
        runRehearsal({ file, old, sagas, sample, acceptedFile }, findStore, createProgress(context.screen)),
      );
      writeResult(context, json, rehearsal, () => formatRehearsal(rehearsal));
      context.exit(rehearsal.holds ? 0 : 1);
    });
}

/** @throws UserError */
function toSample({ sample: percent, seed }: Options) {
  if (percent === undefined && seed !== undefined) throw new UserError('--seed goes with --sample');
  return percent === undefined ? undefined : { percent, seed: seed ?? 1 };
}

/** @throws UserError if a file that was asked for does not exist */
function findAcceptedFile(given: string | undefined, system: string): string | undefined {
  const file = path.resolve(given ?? path.join(path.dirname(system), ACCEPTED_FILE));
  if (statSync(file, { throwIfNoEntry: false })?.isFile()) return file;
  if (given !== undefined) throw new UserError(`${given} is no file: --accepted needs one such as ${ACCEPTED_FILE}`);
  return undefined;
}
