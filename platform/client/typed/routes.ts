import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import type { Chosen, EndpointName, EndpointOf } from '@tradewind/core/http/endpoint.ts';
import type { BodySchemaOf, Method } from '@tradewind/core/routes/own-route-types.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { Query, QueryOptions } from '@tradewind/core/tables/query/definition.ts';
import type { Page, QueryOf, ViewTotals } from '@tradewind/core/views/declared-view.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import type { z } from 'zod';

// These types derive the requests and answers of routes from the types of their services.

/** The paths that the services offer for a method. */
export type PathOf<Services, Method extends 'GET' | 'POST'> = PathIn<EndpointName<Services>, Method>;
type PathIn<Name, Method extends string> = Name extends `${Method} ${infer Path}` ? Path : never;

/** The paths that the services offer for a method with `route(…)`. */
export type OwnPathOf<Services, Verb extends Method> = PathIn<EndpointName<Services>, `route ${Verb}`>;

/** What a request to a route of `route(…)` has, and what it gets. */
export type OwnOf<Services, Verb extends Method, Path extends string> =
  EndpointOf<Services, `route ${Verb} ${Path}`> extends {
    params: infer Params;
    query: infer Query;
    body: infer Body;
    answers: infer Answers;
  }
    ? {
        fields: Named<'params', Params> &
          Named<'query', Query> &
          (undefined extends Body ? { body?: Body } : { body: Body });
        answer: { [Status in keyof Answers]: OwnAnswer<Status, BodySchemaOf<Answers[Status]>> }[keyof Answers];
      }
    : never;

type Named<Name extends string, Fields> = object extends Fields
  ? Partial<Record<Name, Fields>>
  : Record<Name, Flat<Fields>>;

export interface OwnAnswer<Status = number, Schema = z.ZodUnknown> {
  status: Status;
  headers: Headers;
  body: Schema extends z.ZodType ? z.output<Schema> : undefined;
}

export type GetOf<Services, Path extends string> =
  EndpointOf<Services, `GET ${Path}`> extends {
    target: infer Target;
    owner: infer Owner;
    fields: { shows: infer Shows };
  }
    ? Target extends Query<infer Input, infer Row, infer Single>
      ? Call<
          Optional<Input, Exclude<Owner, ParamsOf<Path>>> & QueryOptions<Single>,
          Single extends true ? Row : Page<Row>
        >
      : Reading<Target, ParamsOf<Path>, Shows>
    : never;

export type PostOf<Services, Path extends string> =
  EndpointOf<Services, `POST ${Path}`> extends {
    target: infer Target;
    owner: infer Owner;
    event: infer Event;
    fields: infer Fields extends Chosen<unknown, unknown, unknown>;
  }
    ? Writing<Target, ParamsOf<Path>, Owner, Event, Fields>
    : never;

type ParamsOf<Path> = Path extends `${string}{${infer Param}}${infer Rest}` ? Param | ParamsOf<Rest> : never;

export interface Call<Fields, Answer, Options = unknown> {
  fields: Flat<Fields>;
  answer: Answer;
  options: Options;
}

type Flat<Fields> = Fields extends unknown ? { [Name in keyof Fields]: Fields[Name] } : never;

/** The fields of `Thing` that a route shows. */
type Only<Thing, Shows> = string extends Shows ? Thing : Flat<Pick<Thing, Shows & keyof Thing>>;

type Reading<Target, Params extends string, Shows> = Target extends { kind: 'saga'; types?: { input: infer Input } }
  ? Call<Record<Params, string>, Progress<Only<Input, Shows>>>
  : Target extends Aggregate<string, Contract, infer State>
    ? Call<Record<Params, string>, { id: string; version: number; state: Shown<Only<State, Shows>> }>
    : Target extends ViewTotals<infer Item>
      ? Listing<Target, Params, Item, string>
      : Target extends { kind: 'view'; types?: { row: infer Row; by: infer By; key: infer Key } }
        ? [Exclude<Params, Exclude<By, string extends Key ? never : Key>>] extends [never]
          ? Listing<Target, Params, Row, Shows>
          : Call<Filled<Params, Row> & { after?: string | undefined }, Only<Row, Shows>>
        : Call<Record<Params, string>, unknown>;

type Listing<Target, Params extends string, Item, Shows> = Call<
  Filled<Params, Item> & Omit<QueryOf<Target>, Params | HiddenFilter<Item, Shows>>,
  Page<Only<Item, Shows>>
>;

type HiddenFilter<Item, Shows> = string extends Shows
  ? never
  : `${Exclude<keyof Item & string, Shows>}${'' | `.${string}`}`;

/** The parameters of a path, each with the type of the row's field of that name. */
type Filled<Params extends string, Row> = {
  [Name in Params]: Name extends keyof Row ? NonNullable<Row[Name]> : string | number;
};

/** A state as a `GET` shows it in JSON. */
type Shown<Value> = Value extends bigint | Date
  ? string
  : Value extends ReadonlyMap<infer Key, infer Item>
    ? [Shown<Key>, Shown<Item>][]
    : Value extends ReadonlySet<infer Item>
      ? Shown<Item>[]
      : Value extends object
        ? { [Name in keyof Value]: Shown<Value[Name]> }
        : Value;

type Writing<
  Target,
  Params extends string,
  Owner,
  Event,
  Fields extends Chosen<unknown, unknown, unknown>,
> = Target extends {
  kind: 'command';
  definition: { schema: infer Schema };
}
  ? Call<
      Body<Taken<z.input<Schema>, Params | Owner, Fields>, Params, Owner, never>,
      Written & { events: ShownEvent<Event, Fields['shows']>[] }
    >
  : Target extends Pick<Saga, 'kind'> & { types?: { names: { id: infer Id; sent: infer Input } } }
    ? Call<Body<Taken<Input, Params | Owner, Fields>, Params, Owner, Id>, Written & Outcome, Waiting>
    : Target extends { replies: { definition: { schema: infer Schema } } }
      ? Call<Body<Taken<z.input<Schema>, Params | Owner, Fields>, Params, Owner, never>, Written>
      : Call<Record<Params, string>, Written>;

type ShownEvent<Event, Shows> = string extends Shows
  ? Event
  : Event extends { type: infer Type; data: infer Data }
    ? { type: Type; data: Only<Data, Shows> }
    : never;

/** The fields that a caller may send. */
type Taken<Input, Always, Fields extends Chosen<unknown, unknown, unknown>> = Omit<
  string extends Fields['takes']
    ? Input
    : Pick<Input, (Fields['takes'] | (string extends Always ? never : Always)) & keyof Input>,
  Fields['fixed'] & string
>;

/**
 * The fields of a write. The route fills in the owner and `Made`, unless the path has them. If the compiler knows the
 * owner only as some text, any one field of that type may be missing.
 */
type Body<Input, Params, Owner, Made> = [Owner] extends [never]
  ? Optional<Input, Exclude<Made, Params>>
  : OneOptional<Input, string extends Owner ? TextField<Input> : Owner, Made, Params>;

type OneOptional<Input, Owner, Made, Params> = Owner extends unknown
  ? Optional<Input, Exclude<Owner | Made, Params>>
  : never;
type TextField<Input> = { [Name in keyof Input]-?: string extends Input[Name] ? Name : never }[keyof Input];
type Optional<Input, Names> = Omit<Input, Names & keyof Input> & Partial<Pick<Input, Names & keyof Input>>;

export interface Written {
  id: string;
  /** Names this write for a read of another client, which passes it as `after`. */
  after: string;
}

export interface Outcome {
  /** Absent while the saga is not decided. A cancelled saga is an outcome, and no error. */
  outcome?: 'confirmed' | 'cancelled';
  reason?: string;
  detail?: string;
}

export interface Progress<Input> extends Outcome {
  id: string;
  status: 'running' | 'completing' | 'compensating' | 'compensation-failed' | 'ended';
  steps: string[];
  input: Input;
}

export interface Waiting {
  /** Waits up to this many seconds for the saga's outcome. */
  waitSeconds?: number | undefined;
}
