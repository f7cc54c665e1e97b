import { errorStack } from '@tradewind/chassis/error-message.ts';
import type { Breach } from '../checks/breach.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { clientSource } from '../runtime/trace.ts';
import { GatewayClient, type GatewayReply } from './gateway-client.ts';

export const OPERATOR = 'operator:admin';

/** The simulated users and human operators of one run. The run has not settled while one of them has work. */
export class Clients {
  readonly gateway: GatewayClient;
  /** The names of all requests that shrinking may leave out. */
  readonly optional: string[] = [];
  readonly #simulation: Simulation;
  readonly #sleepers = new Set<{ who: string; until: number }>();
  #inFlight = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.gateway = new GatewayClient(simulation);
  }

  /** Whether any client is waiting for a response. */
  get busy(): boolean {
    return this.#inFlight > this.#sleepers.size || this.gateway.waiting > 0;
  }

  /** The clients that are sleeping, and until when, in epoch milliseconds. */
  get sleepers(): { who: string; until: number }[] {
    return [...this.#sleepers];
  }

  /**
   * Starts a client's work in the background.
   * @param onError by default, an error counts as a bug in the client's own code
   */
  start(work: () => Promise<unknown>, onError?: (error: unknown) => void): void {
    this.#inFlight += 1;
    const report = (error: unknown): void =>
      this.report({
        invariant: 'client',
        subject: 'the client itself',
        detail: errorStack(error),
      });
    this.#simulation.scheduler.after(0, () => {
      void (async () => work())()
        .catch(onError ?? report)
        .finally(() => (this.#inFlight -= 1));
    });
  }

  /** Sleeps in virtual time. Once nothing else is in flight, time jumps to the end of a long sleep. */
  async sleep(ms: number, who = 'a user'): Promise<void> {
    const { clock } = this.#simulation;
    const sleeper = { who, until: clock.now() + ms };
    this.#sleepers.add(sleeper);
    await clock.sleep(ms);
    this.#sleepers.delete(sleeper);
  }

  /**
   * Whether shrinking has removed the request with this name. A request must have the same name in each run of a seed.
   */
  omits(name: string): boolean {
    if (this.#simulation.plan.omitted?.includes(name)) return true;
    this.optional.push(name);
    return false;
  }

  /**
   * Reports a breach unless the response has one of the wanted statuses. `request-already-done`, which a retry gets
   * after a restore has lost its stored response, counts as 200.
   */
  expectStatus({ status, text, body }: GatewayReply, wanted: number[], what: string): void {
    if (!wanted.includes(body['code'] === 'request-already-done' ? 200 : status))
      this.report({ invariant: 'expected-answers', subject: what, detail: `${status}: ${text.slice(0, 300)}` });
  }

  report(breach: Breach): void {
    const { invariant, subject, detail } = breach;
    this.#simulation.breaches.push(this.#simulation.plan.restorable ? { ...breach, ofAnswer: true } : breach);
    this.#simulation.trace.note(clientSource, `breaks ${invariant}`, () => `${subject}: ${detail}`);
  }
}
