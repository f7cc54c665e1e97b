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
  roles?: readonly ('customer' | 'operator' | (string & {}))[];
  /**
   * The field that holds the owner's id. All but operators can read and write only data that has their own id there.
   */
  owner?: string;
  /** Says that each caller is meant to reach everybody's data here. A route beyond operators needs this, `owner` or `allow`. */
  shared?: boolean;
  /** For a route that takes a body: its largest size in bytes, up to 16 MiB. Default 100 KB. */
  bodyLimit?: number;
  /** The route's summary in the OpenAPI document. */
  summary?: string;
}

/** The options of a route whose target shows or takes a `Thing`. */
export interface RuledOptions<Thing, State = unknown> extends RouteOptions {
  /**
   * A rule that a caller must pass besides `roles` and `owner`, operators too. It must be pure.
   * @param thing the row, the aggregate's state, the saga's input or the command's data.
   * @param state for a command: the state of its aggregate. For a reply: the saga's input and answers.
   */
  allow?(caller: RuleCaller, thing: Thing, state: State): boolean;
}

/** The options by which a route narrows what its target takes and shows. */
export interface FieldOptions<Takes = string, Fixed = Readonly<Record<string, unknown>>, Shows = string> {
  /**
   * For a `POST`: the only fields that the body may have, besides the `owner`. Any other field gets its value from the
   * path, from `fixed` or from its default, and an id is generated. A route beyond operators must say it.
   */
  takes?: readonly Takes[] | 'all';
  /** For a `POST`: values that the route gives to fields. The caller cannot send these fields. */
  fixed?: Fixed;
  /**
   * The only fields that the answer has: of a row, of an aggregate's state, of a saga's input, or of the events of a
   * command. A route beyond operators must say it. On a saga's routes, `detail` also shows others than operators the text
   * of a cancellation.
   */
  shows?: readonly Shows[] | 'all';
}

/** A route's options together with its parsed path, as passed to the aggregate, saga or view that serves it. */
export interface RouteSpec extends RuledOptions<never, never>, FieldOptions {
  path: string;
  /** Names of the path's parameters. */
  params: string[];
  operationId: string;
  /** The name under which releases store the route's idempotency keys. */
  keyScope?: string;
  /** Set for a route that the user has declared. */
  takesToken?: true;
  /** Whether the route runs for the tenant of each request. */
  tenanted?: boolean;
  roles: NonNullable<RouteOptions['roles']>[number][];
}

/** Returns the fields that `takes` or `shows` lists; undefined if the option lets all through. */
export function listedIn(option: FieldOptions['takes']): readonly string[] | undefined {
  return option === 'all' ? undefined : option;
}
