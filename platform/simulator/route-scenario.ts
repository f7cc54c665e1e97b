import type { OwnRoutePart } from '@tradewind/declaration/routes/own-route.ts';
import type { Named } from '@tradewind/messages/contract.ts';

/** A request to the route of a test. */
export interface RouteTestRequest {
  params?: Record<string, string | number>;
  query?: Record<string, string | number | boolean | readonly (string | number)[]>;
  body?: unknown;
  headers?: Record<string, string>;
  /** The id of a customer, with the roles of the system's own; `null` for nobody. Default: an operator. */
  customer?: string | { id: string; roles: readonly string[] } | null;
}

/** What the route has answered, and the events that the request has stored. */
export interface RouteTestResult {
  status: number;
  headers: Record<string, string>;
  /** The values of `Set-Cookie`. */
  cookies: string[];
  /** JSON is parsed. Any other body is a text. */
  body: unknown;
  events: Named[];
}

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
