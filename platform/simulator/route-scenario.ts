import type { Part } from '@tradewind/core/parts/part.ts';
import type { OwnRoutePart } from '@tradewind/core/routes/own-route.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { RouteTestRequest, RouteTestResult } from './route-test.ts';
import { withStandIn, type StandIn, type StandIns } from './stand-ins.ts';

/** A test of one route, whose aggregates and views have had some events. Each request begins with those alone. */
export class RouteScenario {
  readonly #part: OwnRoutePart;
  readonly #history: readonly Named[];
  readonly #standIns: StandIns;

  constructor(part: OwnRoutePart, history: readonly Named[], standIns: StandIns = new Map()) {
    this.#part = part;
    this.#history = history;
    this.#standIns = standIns;
  }

  /** Replaces what `use(part)` gives for a question, a port or settings. */
  using<Value>(part: Part<Value>, standIn: NoInfer<StandIn<Value>>): RouteScenario {
    return new RouteScenario(this.#part, this.#history, withStandIn(this.#standIns, part, standIn));
  }

  /** Sends a request. @throws what a function of the route throws, unless that is a refusal */
  async request(request: RouteTestRequest = {}): Promise<RouteTestResult> {
    // The tests of other parts need no runtime, and so do not load it.
    const { playRoute } = await import('./play-route.ts');
    return playRoute(this.#part, this.#part.route, { history: this.#history, standIns: this.#standIns }, request);
  }
}
