import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { asShopResult } from '@tradewind/shop/ledger/summary.ts';
import { countAttempts, type AttemptCounts } from '@tradewind/shop/load/attempts.ts';
import { acknowledgedOrders, countInFlight, type LoadRun } from '@tradewind/shop/load/load-run.ts';
import { longestGap } from '@tradewind/shop/load/longest-gap.ts';
import type { ReadCounts } from '@tradewind/shop/load/read-load.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import type { TestBed } from './test-bed.ts';

const POLL_INTERVAL_MS = 100;
const SETTLE_TIMEOUT_MS = 180_000;
/**
 * Defines the steady state: responses take at most this long, and no more orders are in flight than are placed in twice
 * this time.
 */
const STEADY_STATE_MS = 1_000;

/** The findings of an experiment, after its load has ended and everything has settled. */
export interface ExperimentResult {
  counts: AttemptCounts;
  ledger: CheckResult;
  /** The number of records that the log delivered again, since the start. */
  delivered: number;
  anomalies: string[];
  /** The number of orders that were cancelled because a service did not answer the saga in time. */
  givenUp: number;
  /** The number of clients' retries, by the preceding error or status. */
  resends: Readonly<Record<string, number>>;
  reads: ReadCounts;
}

/** A fault, and the recovery from it. */
export interface FaultInjection {
  /** Injects the fault, and resolves when it is over: its target runs again, but may not answer yet. */
  inject(): Promise<void>;
  /** Resolves when the target answers again. */
  waitUntilHealthy(withinMs: number): Promise<void>;
}

/** Start and end of a fault, when its target answered again, and when the steady state was back, in epoch ms. */
export interface FaultTimes {
  began: number;
  ended: number;
  back: number;
  recovered: number;
}

/** The impact of a fault on clients, in ms. docs/evidence/e2e.md explains each figure. */
export interface ClientImpact {
  /** Duration of the fault itself. */
  lasted: number;
  /** The time from the fault's start until its target answers again. A server's health is checked every few seconds. */
  back: number;
  /**
   * The longest gaps without an order that was accepted at the first try (`placingAtOnce`), within two tries
   * (`placingAgain`) or at all (`placing`), and without a settled order (`settling`).
   */
  placingAtOnce: number;
  placingAgain: number;
  placing: number;
  settling: number;
  /** Longest time that a client waited for a 202, retries included. */
  slowest: number;
  /** The time from the fault's start until the steady state was back. */
  recovered: number;
}

/** Puts a load on a platform, injects faults, and measures what clients notice. */
export class FaultExperiment {
  readonly #testBed: TestBed;
  readonly #run: string;
  readonly #load: LoadRun;
  readonly #perSecond: number;
  #before = { delivered: 0, givenUp: 0 };
  /** Most orders that are in flight in the steady state. */
  #steadyInFlight = 0;

  private constructor(testBed: TestBed, run: string, perSecond: number) {
    this.#testBed = testBed;
    this.#run = run;
    this.#perSecond = perSecond;
    this.#load = testBed.createLoad(run, perSecond);
  }

  /** Starts a load, and measures the steady state. @param run prefix of its order ids */
  static async start(
    testBed: TestBed,
    run: string,
    { perSecond, warmMs }: { perSecond: number; warmMs: number },
  ): Promise<FaultExperiment> {
    const experiment = new FaultExperiment(testBed, run, perSecond);
    experiment.#before = await readCounters(testBed, testBed.lastCheck ?? (await testBed.checkLedger()));
    try {
      await experiment.#load.start();
      await experiment.#warmUp(warmMs);
      return experiment;
    } catch (error) {
      // A load that kept running would disturb the next experiments.
      await experiment.#load.stop().catch(() => undefined);
      throw error;
    }
  }

  /** The number of orders whose outcome is still open for their clients. */
  get inFlight(): number {
    return countInFlight(this.#load);
  }

  /** Injects a fault, and waits until the steady state is back. @throws Error when that takes too long */
  async injectFault(blow: FaultInjection, withinMs: number): Promise<FaultTimes> {
    const began = Date.now();
    await blow.inject();
    const ended = Date.now();
    await blow.waitUntilHealthy(withinMs);
    return { began, ended, back: Date.now(), recovered: await this.waitForSteadyState(ended, ended + withinMs) };
  }

  /**
   * Waits until the steady state is back.
   * @returns the time at which the steady state began.
   * @throws Error if it is not back by `until`
   */
  async waitForSteadyState(since: number, until: number): Promise<number> {
    let usualFrom: number | undefined;
    for (; Date.now() < until; await sleep(POLL_INTERVAL_MS)) {
      const placed = this.#load.attempts.some(
        ({ at, acknowledgedAt }) => at > since && acknowledgedAt !== undefined && acknowledgedAt - at < STEADY_STATE_MS,
      );
      const usual = placed && this.inFlight <= this.#steadyInFlight && this.#load.settledAt.some((at) => at > since);
      usualFrom = usual ? (usualFrom ?? Date.now()) : undefined;
      if (usualFrom !== undefined && Date.now() - usualFrom >= STEADY_STATE_MS) return usualFrom;
    }
    const seconds = ((until - since) / 1_000).toFixed(0);
    throw new Error(
      `${seconds} s after the fault ${this.inFlight} orders are still in flight, and ${this.#steadyInFlight} are usual; ${await this.#testBed.describePending()}`,
    );
  }

  clientImpact({ began, ended, back, recovered }: FaultTimes): ClientImpact {
    const accepted = (most: number) =>
      this.#load.attempts.flatMap(({ acknowledgedAt, tries = 0 }) => (tries <= most ? (acknowledgedAt ?? []) : []));
    const span = { from: began, to: recovered };
    return {
      lasted: ended - began,
      back: back - began,
      recovered: recovered - began,
      slowest: this.#slowest(span),
      settling: longestGap(this.#load.settledAt, span),
      placingAtOnce: longestGap(accepted(1), span),
      placingAgain: longestGap(accepted(2), span),
      placing: longestGap(accepted(Infinity), span),
    };
  }

  #slowest({ from, to }: { from: number; to: number }): number {
    const waits = this.#load.attempts.flatMap(({ at, acknowledgedAt }) =>
      acknowledgedAt !== undefined && acknowledgedAt > from && at < to ? acknowledgedAt - at : [],
    );
    return Math.max(0, ...waits);
  }

  /** Stops the load, waits until everything has settled, and checks the ledger. */
  async end(): Promise<ExperimentResult> {
    await this.#load.stop();
    this.#testBed.acknowledged.push(...acknowledgedOrders(this.#load));
    const ledger = await waitUntilSettled(() => this.#testBed.checkLedger(), {
      clock: systemClock,
      waitMs: SETTLE_TIMEOUT_MS,
    });
    this.#testBed.lastCheck = ledger;
    const { delivered, givenUp } = await readCounters(this.#testBed, ledger);
    return {
      ledger,
      counts: countAttempts(this.#load.attempts, await this.#testBed.findOrders(this.#run)),
      delivered: delivered - this.#before.delivered,
      givenUp: givenUp - this.#before.givenUp,
      anomalies: [...this.#load.anomalies],
      resends: { ...this.#load.resends },
      reads: { ...this.#load.reads },
    };
  }

  async #warmUp(forMs: number): Promise<void> {
    const levels: number[] = [];
    for (const end = Date.now() + forMs; Date.now() < end; await sleep(POLL_INTERVAL_MS)) levels.push(this.inFlight);
    this.#steadyInFlight = Math.ceil(
      Math.max(2 * this.#perSecond * (STEADY_STATE_MS / 1_000), 1.5 * Math.max(...levels.slice(levels.length / 2))),
    );
  }
}

/** Reads the counters that accumulate from the platform's start. */
async function readCounters(testBed: TestBed, result: CheckResult) {
  const timedOut = await (testBed.countTimedOut?.() ?? asShopResult(result).orders.cancelledBecause['step-timed-out']);
  return { delivered: result.duplicatesDelivered, givenUp: timedOut ?? 0 };
}

/** Lists what is wrong in an experiment's result; empty if nothing is. */
export function findProblems({ counts, givenUp, ledger, anomalies }: ExperimentResult): string[] {
  const { lost, unexpected, twice } = counts;
  return [
    ...Object.entries({ lost, unexpected, twice, 'timed out': givenUp })
      .filter(([, count]) => count > 0)
      .map(([name, count]) => `${name}: ${count}`),
    ...(ledger.holds && ledger.inFlight === 0 ? [] : [formatCheckResult(ledger)]),
    ...anomalies,
  ];
}
