import type { RouteSpec } from './spec.ts';

/** What a declared route does with its saga (`start`, `cancel`, `reply`, `progress`), command (`send`), query or view (`get`, `list`, `totals`). */
export type RouteAction = 'start' | 'cancel' | 'reply' | 'progress' | 'send' | 'get' | 'list' | 'totals' | 'query';

/** Says what a declared route serves. */
export interface Served<Target extends object = object> {
  action: RouteAction;
  /** The saga, command, query, view or totals. */
  target: Target;
  route: RouteSpec;
  /** For `get`: the path parameter that holds the row's key. */
  keyParam?: string | undefined;
}
