import { setTimeout as sleep } from 'node:timers/promises';
import type { Outcomes } from '@tradewind/shop/demo/outcomes.ts';
import type { ClosedLoopLoad } from './closed-loop-load.ts';
import { warmUp } from './warm-up.ts';

/** Milliseconds of CPU, by the name of a process or of a group of them. */
type CpuMs = Record<string, number>;

export interface OrderCost {
  orders: number;
  rate: number;
  /** The CPU of one order, in all. */
  cpuMs: number;
  cpuMsBy: CpuMs;
  latency: Outcomes['latency'];
}

const DRAIN_WITHIN_MS = 60_000;
/** The cost of a poll is the mean of this many. */
const PRICED_POLLS = 300;

/** Measures what an order costs under a load. The load's own requests for the count of orders are not charged to them. */
export class OrderMeter {
  readonly #load: ClosedLoopLoad;
  readonly #readCpu: () => CpuMs;
  #ofPoll: CpuMs = {};

  constructor(load: ClosedLoopLoad, readCpu: () => CpuMs) {
    this.#load = load;
    this.#readCpu = readCpu;
  }

  /** Keeps the window full until the rate is steady, and then measures what a poll costs. */
  async warmUp(options: { window: number; roundMs: number; isShort: boolean; say(line: string): void }): Promise<void> {
    await warmUp(async () => (await this.atFullLoad(options.roundMs, options.window)).rate, options);
    // The first polls run code that is not optimised yet, and would overstate what is taken off.
    await this.#poll();
    this.#ofPoll = await this.#poll();
  }

  /** Measures from the first order until the last has settled, since orders settle in waves. */
  async atFullLoad(ms: number, window: number): Promise<OrderCost> {
    const load = this.#load;
    const before = { cpu: this.#readCpu(), settled: load.settled, polls: load.polls, at: new Date() };
    await load.runFor(ms, { window });
    await load.drain(DRAIN_WITHIN_MS);
    const seconds = (Date.now() - before.at.getTime()) / 1_000;
    const orders = load.settled - before.settled;
    const ofPolls = divide(this.#ofPoll, 1 / (load.polls - before.polls));
    const cpuMsBy = divide(subtract(subtract(this.#readCpu(), before.cpu), ofPolls), orders);
    const latency = await this.#latencySince(before.at.toISOString());
    return { orders, rate: orders / seconds, cpuMs: total(cpuMsBy), cpuMsBy, ...latency };
  }

  /** Measures orders that come at even distances. Some of them come before it, so that as many are under way at its start as at its end. */
  async atRate(ms: number, perSecond: number): Promise<OrderCost> {
    const load = this.#load;
    await load.runEvenly(ms / 4, perSecond);
    const [before, since] = [this.#readCpu(), new Date().toISOString()];
    await load.runEvenly(ms, perSecond);
    const orders = (ms * perSecond) / 1_000;
    const cpuMsBy = divide(subtract(this.#readCpu(), before), orders);
    await load.drain(DRAIN_WITHIN_MS);
    return { orders, rate: perSecond, cpuMs: total(cpuMsBy), cpuMsBy, ...(await this.#latencySince(since)) };
  }

  async #latencySince(time: string): Promise<Pick<OrderCost, 'latency'>> {
    return { latency: (await this.#load.outcomesSince(time)).latency };
  }

  /** @returns what a poll costs beyond an idle time of the same length */
  async #poll(): Promise<CpuMs> {
    const [before, beganAt] = [this.#readCpu(), performance.now()];
    for (let poll = 0; poll < PRICED_POLLS; poll += 1) await this.#load.refresh();
    const [after, tookMs] = [this.#readCpu(), performance.now() - beganAt];
    await sleep(tookMs);
    return divide(subtract(subtract(after, before), subtract(this.#readCpu(), after)), PRICED_POLLS);
  }
}

function subtract(from: CpuMs, less: CpuMs): CpuMs {
  return Object.fromEntries(Object.entries(from).map(([name, ms]) => [name, ms - (less[name] ?? 0)]));
}

function divide(all: CpuMs, by: number): CpuMs {
  return Object.fromEntries(Object.entries(all).map(([name, ms]) => [name, ms / by]));
}

function total(all: CpuMs): number {
  return Object.values(all).reduce((sum, ms) => sum + ms, 0);
}
