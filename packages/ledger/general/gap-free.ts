import type { AuditRun } from '../audit.ts';
import { Breaches } from '../breaches.ts';
import type { Streams, UnknownEvent } from './streams.ts';

/**
 * Checks that each stream's versions are 1, 2, 3, … An event lost from the end of a stream is found by the log check,
 * since the log still has it.
 */
export function gapFree(streams: Streams): AuditRun {
  return {
    on: streams.on,
    findings() {
      const breaches = new Breaches();
      let judged = 0;
      for (const [name, { jumps: [jump] = [], unknown }] of streams.all()) {
        judged += 1;
        if (jump) breaches.add(name, `version ${jump.to} does not follow the one before it`);
        if (unknown) breaches.add(name, describeUnknown(unknown));
      }
      const says = 'the versions of each stream have no gap';
      return [{ name: 'streams-gap-free', says, kind: 'always', judged, of: 'streams', inFlight: 0, breaches }];
    },
  };
}

function describeUnknown({ version, type, newestKnown }: UnknownEvent): string {
  return newestKnown === undefined
    ? `version ${version} is of a type that no schema knows`
    : `the event at position ${version} of the stream is ${type}, but this code knows that type only up to v${newestKnown}`;
}
