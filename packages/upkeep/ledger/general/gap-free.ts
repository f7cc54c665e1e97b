import type { Breaches } from '../breaches.ts';
import type { StreamState, UnknownEvent } from './streams.ts';

/**
 * Checks that a stream's versions are 1, 2, 3, … An event lost from the end of a stream is found by the log check,
 * since the log still has it.
 */
export function findGaps(name: string, { jumps = [], unknown }: StreamState, breaches: Breaches): void {
  const [jump] = jumps;
  if (jump) breaches.add(name, `version ${jump.to} does not follow the one before it`, JSON.stringify(jumps));
  if (unknown) breaches.add(name, describeUnknown(unknown), `${unknown.count} unknown from ${unknown.version}`);
}

function describeUnknown({ version, type, newestKnown }: UnknownEvent): string {
  return newestKnown === undefined
    ? `version ${version} is of a type that no schema knows`
    : `the event at position ${version} of the stream is ${type}, but this code knows that type only up to v${newestKnown}`;
}
