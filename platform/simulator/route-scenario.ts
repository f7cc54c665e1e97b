import type { OwnRoutePart } from '@tradewind/core/routes/own-route.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { RouteTestRequest, RouteTestResult } from './route-test.ts';

/** A test of one route, whose aggregates and views have had some events. Each request begins with those alone. */
export class RouteScenario {
  readonly #part: OwnRoutePart;
  readonly #history: readonly Named[];

  constructor(part: OwnRoutePart, history: readonly Named[]) {
    this.#part = part;
    this.#history = history;
  }

  /** Sends a request. @throws what a function of the route throws, unless that is a refusal */
  async request(request: RouteTestRequest = {}): Promise<RouteTestResult> {
    // The tests of other parts need no runtime, and so do not load it.
    const { playRoute } = await import('./play-route.ts');
    return playRoute(this.#part, this.#part.route, this.#history, request);
  }
}
