import type { Fault } from '../plan/faults.ts';
import { ALL_DATABASES, type Dependency } from '../plan/targets.ts';

type SlowServerFault = Extract<Fault, { kind: 'slow-server' }>;

/** A server that stands still and runs in turns. It refuses no call. Times are the scheduler's, in microseconds. */
export class SlowServer {
  #slow: (SlowServerFault & { since: number }) | undefined;

  begin(fault: SlowServerFault, now: number): void {
    this.#slow = { ...fault, since: now };
  }

  isSlowAt(now: number): boolean {
    return this.#slow !== undefined && now < this.#slow.since + this.#slow.slowMs * 1_000;
  }

  /** Returns how long a call that is made now waits for its dependency to run. */
  waitUs(target: Dependency, now: number): number {
    if (!this.#slow || !this.isSlowAt(now)) return 0;
    const { server, stallMs, runsMs, since } = this.#slow;
    const isHit = server === ALL_DATABASES ? /^(store|model):/.test(target) : server === target;
    return isHit ? Math.max(0, stallMs * 1_000 - ((now - since) % ((stallMs + runsMs) * 1_000))) : 0;
  }

  end(): void {
    this.#slow = undefined;
  }
}
