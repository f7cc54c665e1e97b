import type { Clock } from '@tradewind/chassis/clock.ts';
import { Admission } from '@tradewind/resilience/admission.ts';
import { refusal } from '@tradewind/resilience/errors.ts';
import type { Call } from '@tradewind/resilience/policy.ts';
import type { Party } from './shares.ts';

/** How many repeated requests of one caller, and of one tenant, run at a time. */
const AT_A_TIME = { caller: 16, tenant: 64 };
/** A request that was in vain keeps its turn this long. So a caller makes 50 of them a second, and a tenant 200. */
const PENALTY_MS = 320;

/** Sends one request, and passes the turn on. It must be called once. */
type Turn = <Answer>(send: () => Promise<Answer>, endsWait: (answer: Answer) => boolean) => Promise<Answer>;

/**
 * Paces the requests that the gateway repeats for those who wait, so that many waits cost a service no more than a few.
 * A request that ends its wait passes its turn on at once.
 */
export class Turns {
  readonly #clock: Clock;
  readonly #lines = new Map<string, Admission>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Waits for a party's next turn.
   * @returns undefined if it does not come before the call's deadline.
   */
  async take(party: Party, call: Call): Promise<Turn | undefined> {
    const entered: string[] = [];
    const leave = () => entered.forEach((name) => this.#leave(name));
    try {
      for (const [name, limit] of linesOf(party)) {
        await this.#lineOf(name, limit).enter(call);
        entered.push(name);
      }
    } catch {
      return void leave();
    }
    return async (send, endsWait) => {
      let isInVain = true;
      try {
        const answer = await send();
        isInVain = !endsWait(answer);
        return answer;
      } finally {
        if (isInVain) this.#clock.after(PENALTY_MS, leave);
        else leave();
      }
    };
  }

  #lineOf(name: string, limit: number): Admission {
    const refuse = () => refusal('overloaded', 0);
    const line = this.#lines.get(name) ?? new Admission({ clock: this.#clock, limit, queue: Infinity, refuse });
    this.#lines.set(name, line);
    return line;
  }

  #leave(name: string): void {
    const line = this.#lines.get(name);
    line?.leave();
    if (line?.inFlight === 0) this.#lines.delete(name);
  }
}

/** Callers without a tenant have no common line, since they may be all the users of a system. */
function linesOf({ tenant, caller }: Party): [name: string, limit: number][] {
  const own: [string, number] = [`${tenant}/${caller}`, AT_A_TIME.caller];
  return tenant === '' ? [own] : [own, [tenant, AT_A_TIME.tenant]];
}
