import { setTimeout as sleep } from 'node:timers/promises';
import { hang, throttle } from '../faults/signals.ts';
import { above, goes, none } from '../graphs/lines.ts';
import { startGateway } from '../own-gateway.ts';
import { REPLICATED, someReplicaOf } from '../replicas.ts';
import { pass, type Stage } from '../stage.ts';
import type { Step } from './step.ts';

/** This service has one replica, so nobody can answer in its place. No order waits for it. */
const SINGLE = 'notifications';
const comesAndGoes = goes(none, above(0), none);

export const retry: Step = {
  shows: 'retries and hedging',
  breaks: 'One of three replicas of customers stalls again and again.',
  graphs: [
    {
      panel: ['load-balancing', 'Repeated'],
      only: /^customers /,
      promise: 'The gateway sends its requests again, to another replica.',
      isKept: goes(above(0), none),
    },
  ],
  async play(stage) {
    const victim = await someReplicaOf(stage.cluster, REPLICATED);
    await using _reads = stage.traffic.read({ of: REPLICATED });
    await pass(stage, 'all is well', 15);
    await during(stage, 'one stalls', 20, await throttle(stage.cluster, victim, 400));
  },
};

export const timeout: Step = {
  shows: 'timeouts',
  breaks: 'The only replica of notifications often needs longer than a request may take.',
  graphs: [
    {
      panel: ['requests', 'Answers'],
      only: /^504$/,
      promise: 'Clients get 504 at the deadline, and do not wait for longer.',
      isKept: comesAndGoes,
    },
  ],
  async play(stage) {
    await using own = await startGateway(stage, { DEADLINE_MS: '300' });
    await using _reads = stage.traffic.read({ of: SINGLE, origin: own.origin, perSecond: 5 });
    await pass(stage, 'all is well', 15);
    await during(
      stage,
      'it is slow',
      20,
      await throttle(stage.cluster, await someReplicaOf(stage.cluster, SINGLE), 600),
    );
  },
};

export const breaker: Step = {
  shows: 'the circuit breaker',
  breaks: 'The only replica of notifications hangs.',
  graphs: [
    {
      panel: ['load-balancing', 'Breakers'],
      only: /^notifications /,
      promise: 'The breaker opens, and closes once the service answers again.',
      isKept: comesAndGoes,
    },
  ],
  async play(stage) {
    await using own = await startGateway(stage, { DEADLINE_MS: '1000' });
    await using _reads = stage.traffic.read({ of: SINGLE, origin: own.origin, perSecond: 25 });
    await pass(stage, 'all is well', 10);
    const ended = new AbortController();
    const states = listStates(stage, own.origin, ended.signal);
    try {
      await during(stage, 'it hangs', 20, await hang(stage.cluster, await someReplicaOf(stage.cluster, SINGLE)));
    } finally {
      ended.abort();
    }
    const seen = await states;
    stage.progress.say(`The breaker was ${[...seen.slice(0, 4), '…', ...seen.slice(4).slice(-2)].join(', ')}.`);
    if (!seen.includes('half-open')) throw new Error('the breaker was never seen half-open');
  },
};

export const bulkhead: Step = {
  shows: 'the bulkhead',
  breaks: 'The only replica of notifications becomes slow, so its requests pile up.',
  graphs: [
    {
      panel: ['load-balancing', 'Refused'],
      only: /^(notifications|customers) (?!breaker)/,
      promise: 'Beyond three requests in flight, notifications gets no more. That leaves room for customers.',
      isKept: comesAndGoes,
    },
  ],
  async play(stage) {
    await using own = await startGateway(stage, { SERVICE_IN_FLIGHT: '3' });
    await using _ofOthers = stage.traffic.read({ of: REPLICATED, origin: own.origin, perSecond: 3 });
    await using _reads = stage.traffic.read({ of: SINGLE, origin: own.origin });
    await pass(stage, 'all is well', 15);
    await during(
      stage,
      'it is slow',
      20,
      await throttle(stage.cluster, await someReplicaOf(stage.cluster, SINGLE), 400),
    );
  },
};

export const rateLimit: Step = {
  shows: 'the rate limit',
  breaks: 'A client that may send 10 requests a second sends 30.',
  graphs: [
    {
      panel: ['load-balancing', 'Refused'],
      only: /^rate limit$/,
      promise: 'The client gets 429 for what is over its limit.',
      isKept: comesAndGoes,
    },
  ],
  async play(stage) {
    await using own = await startGateway(stage, { RATE_PER_SECOND: '10', RATE_BURST: '10' });
    await using _reads = stage.traffic.read({ of: REPLICATED, origin: own.origin, perSecond: 5 });
    await pass(stage, '5 a second', 15);
    await during(stage, '30 a second', 20, stage.traffic.read({ of: REPLICATED, origin: own.origin, perSecond: 25 }));
  },
};

/** Lets a fault last for some seconds, and then gives the rates the time to fall. */
async function during(stage: Stage, title: string, seconds: number, fault: AsyncDisposable): Promise<void> {
  {
    await using _fault = fault;
    await pass(stage, title, seconds);
  }
  await pass(stage, 'all is well', 30);
}

/** Lists the states that a gateway's breaker goes through. Some last for less than a scrape, so it asks the gateway itself. */
async function listStates({ traffic }: Stage, origin: string, ended: AbortSignal): Promise<string[]> {
  const states: string[] = [];
  while (!ended.aborted) {
    const state = await traffic.readBreaker(origin, SINGLE).catch(() => undefined);
    if (state !== undefined && state !== states.at(-1)) states.push(state);
    await sleep(100);
  }
  return states;
}
