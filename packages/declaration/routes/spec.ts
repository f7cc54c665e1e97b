/** A caller as a route's rule sees them. */
export interface RuleCaller {
  /** The id of the user, as `owner` compares it; undefined without a token. */
  id: string | undefined;
  roles: readonly string[];
  tenant: string | undefined;
}

export interface RouteOptions {
  /**
   * The roles that may call the route; if empty, everyone may, without a token. Default: `operator`, and also
   * `customer` if `owner` is set. The system lists any other role in its `roles`.
   */
  roles?: ('customer' | 'operator' | (string & {}))[];
  /**
   * The field that holds the owner's id. All but operators can read and write only data that has their own id there.
   */
  owner?: string;
  /** Says that every customer is meant to reach everybody's data here, so that the start does not warn of it. */
  shared?: boolean;
  /** The route's summary in the OpenAPI document. */
  summary?: string;
}

/** A route's options together with its parsed path, as passed to the aggregate, saga or view that serves it. */
export interface RouteSpec extends RouteOptions {
  path: string;
  /** Names of the path's parameters. */
  params: string[];
  operationId: string;
  /** Whether the route runs for the tenant of each request. */
  tenanted?: true;
  /** The route's own rule: see `isAllowed`. */
  allow?(caller: RuleCaller, thing: never, state: never): boolean;
  roles: NonNullable<RouteOptions['roles']>;
}
