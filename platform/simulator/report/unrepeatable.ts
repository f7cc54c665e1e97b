import { firstLineOf } from '@tradewind/simulation/story/format.ts';
import type { Verdict } from '../simulate.ts';
import type { Escape } from '../threads/real-world.ts';

const ESCAPES: Record<Escape['kind'], { does: string; cure: string }> = {
  clock: { does: 'reads the real clock', cure: 'take `now` of decide, `time` of an event, or `runtime.clock.now()`' },
  randomness: {
    does: 'draws real randomness',
    cure: 'take `key` of a worker, `newId()` or `secret()` of a route, `runtime.random`, or `random` of a visit; decide takes ids from its command',
  },
  timer: { does: 'waits in real time', cure: 'take `runtime.clock.sleep`, or `sleep` of a visit' },
  network: { does: 'uses the real network', cure: "move it into a port's `open`, and leave it out of `simulate`" },
  io: { does: 'waits for real I/O', cure: "move it into a port's `open`, or use a synchronous function" },
};

export function formatEscapes(escapes: Escape[]): string[] {
  return [
    'No seed can replay this code:',
    ...escapes.map(
      ({ kind, what, place = 'a library' }) => `  ${place} ${ESCAPES[kind].does} (${what}): ${ESCAPES[kind].cure}`,
    ),
  ];
}

export function formatUnrepeatable({ seed, differs, breach }: Extract<Verdict, { type: 'unrepeatable' }>): string[] {
  const ways = differs ?? [
    `after other seeds it breaks ${breach?.invariant}: ${firstLineOf(breach?.detail)}`,
    'alone it breaks nothing',
  ];
  return [
    `Seed ${seed} does not go the same way twice:`,
    ...ways.map((line) => `  ${line}`),
    "Some state outlives a run, such as a variable at the top of a file. A port's `simulate` keeps its state with `durable`.",
  ];
}
