import type { Identify, User } from '@tradewind/core/identify/identify.ts';
import { IDENTIFY_PATH, type Verdict } from '@tradewind/core/identify/protocol.ts';
import type { Named } from '@tradewind/messages/contract.ts';

/** A test of an `identify`, whose aggregates and views have had some events. */
export class IdentifyScenario {
  readonly #part: Identify;
  readonly #history: readonly Named[];

  constructor(part: Identify, history: readonly Named[]) {
    this.#part = part;
    this.#history = history;
  }

  /** Returns the user whom these credentials name, if any. @throws what `caller` throws, unless that is a refusal */
  async caller(body: {
    headers?: Record<string, string>;
    cookies?: Record<string, string>;
  }): Promise<User | undefined> {
    const { playRoute } = await import('./play-route.ts');
    const route = { method: 'POST', path: IDENTIFY_PATH, uses: this.#part.definition.uses } as const;
    const request = { body, customer: null, headers: { 'x-caller': 'service:gateway' } };
    return (
      (await playRoute(this.#part, route, { history: this.#history, standIns: new Map() }, request)).body as Verdict
    ).user;
  }
}
