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
