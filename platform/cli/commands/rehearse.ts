import { createProgress } from '@tradewind/client/progress.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { requireSystemFile } from '../system-file.ts';
import { resolveTarget, type PlatformTarget } from '../target.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

interface Options {
  against: string;
  sagas: number;
  json?: true;
}

/** `tradewind rehearse`: runs the new code beside the old on real data, and changes nothing. */
export function rehearse(program: Command, context: CommandContext): void {
  addCommand(program, 'rehearse [file]', {
    summary: 'try new code on real data, without writing to it',
    description:
      'Folds all aggregates and views with the deployed code and with the new, and plays the open sagas to their end on simulated ports. It shows what differs. ' +
      'It only reads the event stores, calls nobody, and shows no personal field. ' +
      'The new code is the system that the file declares, or else ./system.ts (.mts, .js, .mjs).',
    examples: ['rehearse --against v1.4.0', '--topology database rehearse --against ../deployed'],
    exits: { 0: 'nothing differs, or the report has only notes', 1: 'something differs' },
  })
    .requiredOption('--against <ref>', 'the deployed code: a git ref, or a folder')
    .addOption(
      new Option('--sagas <n>', 'the most open sagas to play').argParser(wholeNumberParser(0, 10_000)).default(200),
    )
    .action(async (given: string | undefined, { against, sagas, json }: Options, command: Command) => {
      const [file, place] = [requireSystemFile(given), resolveTarget(command, context)];
      // These modules are slow to load, so they are imported lazily to keep `--help` fast.
      const { withOldVersion } = await import('@tradewind/simulator/old-version.ts');
      const { formatRehearsal, runRehearsal } = await import('@tradewind/simulator/rehearsal/run-rehearsal.ts');
      const findStore = createStoreFinder(place, context);
      const rehearsal = await withOldVersion(file, against, (old) =>
        runRehearsal({ file, old, sagas }, findStore, createProgress(context.screen)),
      );
      writeResult(context, json, rehearsal, () => formatRehearsal(rehearsal));
      context.exit(rehearsal.holds ? 0 : 1);
    });
}

/**
 * Creates the function that returns the URL of a service's event store. It opens no connection.
 * @throws UserError
 */
function createStoreFinder(place: PlatformTarget, { env }: CommandContext): (service: string) => Promise<string> {
  if (place.type === 'kubernetes')
    throw new UserError(
      'rehearse needs addresses that it can reach: restore a backup or forward a port, and use --topology environment',
    );
  return async (service) => {
    const name = (await import('@tradewind/declaration/access.ts')).databaseName(service);
    if (place.type === 'database')
      return (await import('@tradewind/access/one-database/config.ts')).readSchemaUrl(env, name);
    const { requireDatabaseUrl } = await import('@tradewind/access/brokers.ts');
    const { readDatabaseUrls } = await import('@tradewind/kubernetes/connection-info.ts');
    return requireDatabaseUrl(
      place.type === 'folder' ? place.platform.databases : readDatabaseUrls([{ name }], env),
      name,
    );
  };
}
