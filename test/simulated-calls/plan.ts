import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { strategyNames, type StrategyName } from '@tradewind/balancer/strategies/strategy.ts';
import { between, chance, oneOf, shuffle, swarm, weighted } from '@tradewind/simulation/plan/draw.ts';

/** A burst of calls that one process makes without waiting for the responses. */
export interface CallBurst {
  /** When the burst starts, in milliseconds, like all times in a plan. */
  at: number;
  caller: number;
  calls: number;
  everyMs: number;
  timeoutMs: number;
  /** The HTTP method. A GET may be hedged, and a PUT may be retried. */
  method: 'GET' | 'PUT' | 'POST';
}

/** A fault that hits some replicas, and heals by itself after `ms`. */
export type CallFault = { at: number; replicas: number[]; ms: number } & (
  | { kind: 'dies' | 'hangs' | 'drains' | 'cut-off' }
  | { kind: 'slows'; factor: number }
  /** The replica answers 503 (`fails`) or 500 (`errs`), or its connections break. It still passes its probes. */
  | { kind: 'fails' | 'errs' | 'breaks' }
);

/** The plan that a seed generates for a simulation of calls: the callers, the replicas, the bursts and the faults. */
export interface CallsPlan {
  seed: number;
  replicas: number;
  callers: number;
  strategy: StrategyName;
  /** The maximum number of concurrent calls of one caller. */
  limit: number;
  /** The bursts of calls, sorted by time. */
  steps: CallBurst[];
  /** The faults, sorted by time. */
  faults: CallFault[];
}

const CALLS_MS = 8_000;

export function createCallsPlan(seed: number): CallsPlan {
  const random = seededRandom(`${seed}:calls`);
  const replicas = between(random, 2, 5);
  const callers = between(random, 1, 2);
  const mix = { kinds: swarm(random, FAULT_WEIGHTS), reach: swarm(random, REACH_WEIGHTS) };
  return {
    seed,
    replicas,
    callers,
    strategy: oneOf(random, strategyNames),
    limit: oneOf(random, [20, 100, 1_000]),
    steps: Array.from({ length: between(random, 20, 40) }, () => drawBurst(random, callers)).sort(byInstant),
    faults: Array.from({ length: between(random, 2, 5) }, () => drawFault(random, replicas, mix)).sort(byInstant),
  };
}

function byInstant(one: { at: number }, other: { at: number }): number {
  return one.at - other.at;
}

/** Draws a random start time. Half of all bursts and faults are clustered, so that they overlap. */
function drawInstant(random: Random, lastMs: number): number {
  return chance(random, 0.5)
    ? between(random, 0, lastMs)
    : oneOf(random, [1_000, 3_000, 5_000]) + between(random, 0, 60);
}

function drawBurst(random: Random, callers: number): CallBurst {
  return {
    at: drawInstant(random, CALLS_MS),
    caller: between(random, 0, callers - 1),
    calls: between(random, 10, 80),
    everyMs: oneOf(random, [0, 1, 5, 20]),
    timeoutMs: oneOf(random, [300, 2_000, 5_000]),
    method: oneOf(random, ['GET', 'PUT', 'POST']),
  };
}

const FAULT_WEIGHTS: Record<CallFault['kind'], number> = {
  dies: 5,
  hangs: 4,
  drains: 3,
  'cut-off': 3,
  slows: 3,
  fails: 3,
  errs: 4,
  breaks: 3,
};

/** A fault usually hits one replica, and sometimes all but one, or all. */
const REACH_WEIGHTS = { one: 6, most: 2, all: 2 };

function drawFault(
  random: Random,
  replicas: number,
  mix: { kinds: typeof FAULT_WEIGHTS; reach: typeof REACH_WEIGHTS },
): CallFault {
  const kind = weighted(random, mix.kinds);
  const hit = { one: 1, most: Math.max(1, replicas - 1), all: replicas }[weighted(random, mix.reach)];
  const fault = {
    at: drawInstant(random, CALLS_MS - 1_000),
    replicas: shuffle(random, [...Array(replicas).keys()]).slice(0, hit),
  };
  const ms = between(random, 100, 3_000);
  return kind === 'slows' ? { ...fault, kind, ms, factor: between(random, 3, 50) } : { ...fault, kind, ms };
}
