import type { Random } from '@tradewind/chassis/random.ts';
import { between, BURSTS_AT_MS, chance, oneOf } from './draw.ts';
import type { Fault } from './faults.ts';
import type { FaultTargets } from './targets.ts';

/** Most calls hang beyond the deadlines that workers declare, and a few beyond the default of five minutes. */
const HANGS_MS = { usual: [12_000, 40_000], long: [305_000, 320_000] } as const;

/** Draws a call of a worker that hangs in its port. */
export function drawHungCall(random: Random, targets: FaultTargets): Fault[] {
  const [leastMs, mostMs] = chance(random, 0.95) ? HANGS_MS.usual : HANGS_MS.long;
  return drawAim(random, targets).map((aim) => ({
    kind: 'hung-call',
    ...aim,
    nth: between(random, 1, 3),
    ms: between(random, leastMs, mostMs),
  }));
}

/** Draws a provider that fails for some keys, and works for the others. */
export function drawDeadKeys(random: Random, targets: FaultTargets): Fault[] {
  return drawAim(random, targets).map((aim) => ({
    kind: 'dead-keys',
    ...aim,
    every: between(random, 2, 4),
    ms: between(random, 5_000, 15_000),
  }));
}

/** Draws a provider that turns calls away, and asks for a wait that is over already. */
export function drawOddRetryAfter(random: Random, targets: FaultTargets): Fault[] {
  return drawAim(random, targets).map((aim) => ({
    kind: 'odd-retry-after',
    ...aim,
    wait: oneOf(random, ['zero', 'past'] as const),
    ms: between(random, 500, 2_500),
  }));
}

/** Draws a port of a service that has workers, and a time. The list is empty if the system has no such port. */
function drawAim(random: Random, { ports, workers }: FaultTargets) {
  const called = ports.filter(({ service }) => workers.includes(service));
  if (called.length === 0) return [];
  return [{ target: oneOf(random, called).target, at: oneOf(random, [0, ...BURSTS_AT_MS]) }];
}
