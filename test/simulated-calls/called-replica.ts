import { withHealth } from '@tradewind/chassis/http/health.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Host } from '@tradewind/simulation/network/exchange.ts';
import { SimulatedProcess, type Machine, type ProcessEnvironment } from '@tradewind/simulation/runtime/process.ts';
import type { CallFault } from './plan.ts';

/** How long a replica keeps serving after it was told to stop, while it reports that it is not ready. */
const DRAIN_MS = 1_000;
const WORK_MS = 15;

/** A simulated replica of the called service. It answers after a few milliseconds, unless a fault is injected. */
export class CalledReplica implements Host, Machine {
  readonly name: string;
  readonly index: number;
  readonly skewMs = 0;
  slowness = 1;
  networkCuts = 0;
  running: Host['running'];
  /** The number of active faults of each kind. */
  #faults = { fails: 0, errs: 0, breaks: 0, drains: 0 };
  #runs = 0;
  readonly #environment: ProcessEnvironment;

  constructor(index: number, environment: ProcessEnvironment) {
    this.name = `called-${index}`;
    this.index = index;
    this.#environment = environment;
    this.#start();
  }

  inject(fault: CallFault): void {
    const heal = this.#begin(fault);
    this.#environment.scheduler.after(fault.ms * 1_000, heal);
  }

  /**
   * Injects a fault.
   * @returns a function that ends it
   */
  #begin(fault: CallFault): () => void {
    switch (fault.kind) {
      case 'dies':
        this.#end();
        return () => this.#start();
      case 'hangs': {
        const process = this.running?.process;
        process?.pause();
        return () => process?.resume();
      }
      case 'drains':
        return this.#drain();
      case 'cut-off':
        this.networkCuts += 1;
        return () => void (this.networkCuts -= 1);
      case 'slows':
        this.slowness += fault.factor;
        return () => void (this.slowness -= fault.factor);
      default:
        this.#faults[fault.kind] += 1;
        return () => void (this.#faults[fault.kind] -= 1);
    }
  }

  #start(): void {
    if (this.running) return;
    const process = new SimulatedProcess(this, (this.#runs += 1), this.#environment);
    const unreadyReasons = () => Promise.resolve(this.#faults.drains > 0 ? ['draining'] : []);
    this.running = { process, handler: withHealth(this.#handler(process), { unreadyReasons }) };
  }

  #end(): void {
    this.running?.process.end();
    this.running = undefined;
  }

  /**
   * Shuts the replica down gracefully: it finishes its requests, stops listening, and is replaced once the fault is
   * over.
   */
  #drain(): () => void {
    const { scheduler } = this.#environment;
    const { running } = this;
    this.#faults.drains += 1;
    scheduler.after(DRAIN_MS * 1_000, () => {
      if (this.running === running) this.running = undefined;
    });
    return () =>
      void scheduler.after(DRAIN_MS * 1_000, () => {
        this.#faults.drains -= 1;
        this.#start();
      });
  }

  #handler({ clock, delayRandom }: SimulatedProcess): Handler {
    return async () => {
      if (this.#faults.breaks > 0) throw new Error('its connections break');
      if (this.#faults.errs > 0) return { status: 500, headers: {}, body: '' };
      if (this.#faults.fails === 0) await clock.sleep((0.5 + delayRandom.next()) * WORK_MS * this.slowness);
      return { status: this.#faults.fails > 0 ? 503 : 200, headers: {}, body: '' };
    };
  }
}
