import type { AuditRun } from '../audit.ts';
import { Breaches } from '../breaches.ts';
import type { Streams } from './streams.ts';

/** Versions of each stream are 1, 2, 3, … An event lost from the end of a stream is found by the log, which still has it. */
export function gapFree(streams: Streams): AuditRun {
  return {
    on: streams.on,
    findings() {
      const breaches = new Breaches();
      let judged = 0;
      for (const [name, { jumps: [jump] = [], unknown }] of streams.all()) {
        judged += 1;
        if (jump) breaches.add(name, `version ${jump.to} does not follow the one before it`);
        if (unknown) breaches.add(name, `version ${unknown} is of a type that no schema knows`);
      }
      const says = 'the versions of each stream have no gap';
      return [{ name: 'streams-gap-free', says, kind: 'always', judged, of: 'streams', inFlight: 0, breaches }];
    },
  };
}
