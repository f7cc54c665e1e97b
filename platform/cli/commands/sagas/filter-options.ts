import type { SagaFilter } from '@tradewind/core/sagas/inspection/schemas.ts';
import { Option, type Command } from 'commander';
import { parseDuration } from '../../duration.ts';

/** Adds the options that select sagas. */
export function addFilterOptions(command: Command): Command {
  const duration = (text: string) => (parseDuration(text), text);
  return command
    .addOption(
      new Option('--step <name>', 'only sagas that are at this step, or have ended after a cancellation there'),
    )
    .addOption(new Option('--reason <text>', 'only sagas with this text in their reason, detail or failure'))
    .addOption(
      new Option(
        '--older-than <duration>',
        'only sagas that have been at their step, or ended, for this long',
      ).argParser(duration),
    )
    .addOption(
      new Option('--newer-than <duration>', 'only sagas that reached their step, or ended, within this time').argParser(
        duration,
      ),
    );
}

/** Returns the conditions that were given. */
export function filterIn({ step, reason, olderThan, newerThan }: SagaFilter): Record<string, string> {
  const all = Object.entries({ step, reason, olderThan, newerThan });
  return Object.fromEntries(all.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}
