/** What the typed client needs to know of a declared route. */
export interface Endpoint<Target = unknown, Owner = unknown, Fields = unknown> {
  target: Target;
  /** The option `owner`; never for a route without one. */
  owner: Owner;
  fields: Fields;
}

/** The fields that a route takes, fixes and shows. `string` stands for all, and `never` for none. */
export interface Chosen<Takes = string, Fixed = never, Shows = string> {
  takes: Takes;
  fixed: Fixed;
  shows: Shows;
}

/**
 * A phantom field that is never set, named like `GET /rooms`. Since it is optional and has the route's own name, routes
 * and services with different ones can still be assigned to each other.
 */
export type Offering<Name extends string, Path extends string, Target, Owner, Fields = Chosen> = string extends Path
  ? unknown
  : { readonly [Key in `${Name} ${Path}`]?: Endpoint<Target, Owner, Fields> };

/** The phantom field of a route of `route(…)`, named like `route PUT /rooms/{number}`. */
export type OwnOffering<Method extends string, Path extends string, Shapes> = string extends Path
  ? unknown
  : { readonly [Key in `route ${Method} ${Path}`]?: Shapes };

/** The names of the phantom fields in a union of routes or services. */
export type EndpointName<Of> = Of extends unknown
  ? Extract<keyof Of, `${'GET' | 'POST'} /${string}` | `route ${string}`>
  : never;

export type EndpointOf<Of, Name> = Of extends unknown ? (Name extends keyof Of ? NonNullable<Of[Name]> : never) : never;

/** The phantom fields of a service's routes, each with the events that the service can publish. */
export type Endpoints<Parts, Event> = {
  readonly [Name in EndpointName<Parts>]?: EndpointOf<Parts, Name> & { event: Event };
};
