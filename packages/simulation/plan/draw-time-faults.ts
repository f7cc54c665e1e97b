import type { Random } from '@tradewind/chassis/random.ts';
import { between, BURSTS_AT_MS, chance, drawInstant, oneOf } from './draw.ts';
import type { Fault } from './faults.ts';
import type { FaultTargets } from './targets.ts';

/** A worker's rows are taken over after 15 s. Only a redrive holds its claim for longer, for 30 s. */
const FREEZES_MS = { usual: [17_000, 22_000], long: [32_000, 35_000] } as const;
/** Retention takes two clocks that are more than a minute apart for a mistake, and waits for an operator. */
const MOST_CLOCK_STEP_MS = 55_000;

/** Draws a lag of a topic that some service reads. It begins before the first step, or just before a burst. */
export function drawTopicLag(random: Random, { publishers }: FaultTargets): Fault[] {
  if (publishers.length === 0) return [];
  const at = chance(random, 0.5) ? 0 : oneOf(random, BURSTS_AT_MS) - 100;
  const lagMs = chance(random, 0.6) ? between(random, 200, 1_500) : between(random, 1_500, 6_000);
  return [{ kind: 'topic-lag', at, service: oneOf(random, publishers), lagMs, ms: between(random, 500, 6_500 - at) }];
}

/** Draws a freeze. Most are aimed at the calls with which a worker claims a command, notes its call, and calls its port. */
export function drawFreeze(random: Random, { services, workers, ports, stores }: FaultTargets): Fault[] {
  const candidates = services.filter(({ name }) => stores.includes(name));
  if (candidates.length === 0) return [];
  const isAtWorker = workers.length > 0 && chance(random, 0.75);
  const service = isAtWorker ? oneOf(random, workers) : oneOf(random, candidates).name;
  const aroundCalls = [
    ...['stepBacklog', 'findLevels', 'append'].map((method) => `store:${service}.${method}`),
    ...ports.filter((port) => port.service === service).map(({ target }) => target),
  ];
  const aim = isAtWorker
    ? { operation: oneOf(random, aroundCalls), calls: between(random, 1, 4) }
    : { calls: between(random, 1, 40) };
  const [leastMs, mostMs] = chance(random, 0.9) ? FREEZES_MS.usual : FREEZES_MS.long;
  return [
    {
      kind: 'freeze',
      at: chance(random, 0.5) ? 0 : oneOf(random, BURSTS_AT_MS),
      replica: { service, index: between(random, 0, 1) },
      ...aim,
      moment: oneOf(random, ['before', 'during', 'after'] as const),
      ms: between(random, leastMs, mostMs),
    },
  ];
}

/** Draws a step of the databases' clock, forward or back. */
export function drawDatabaseClockJump(random: Random, { databases }: FaultTargets): Fault[] {
  if (databases.length === 0) return [];
  const ms = chance(random, 0.7) ? between(random, 1_000, 12_000) : between(random, 12_000, MOST_CLOCK_STEP_MS);
  return [{ kind: 'database-clock-jump', at: drawInstant(random), byMs: chance(random, 0.6) ? -ms : ms }];
}
