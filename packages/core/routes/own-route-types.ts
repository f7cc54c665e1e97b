import type { Logger } from '@tradewind/chassis/logger.ts';
import type { AppendEffects } from '@tradewind/event-store/port.ts';
import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import type { z } from 'zod';
import type { RouteOptions, RouteSpec, RuleCaller } from '../http/spec.ts';
import type { Part } from '../parts/part.ts';
import type { TablesWrite } from '../tables/write.ts';

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/** What a route can name in `uses`: any part, or a query. */
export type Usable = Part | { readonly kind: 'query'; readonly name: string };

/**
 * One status of a route: the schema of its body, `null` if it has none, or these with texts for OpenAPI. With `text`, a
 * media type such as `text/csv`, the body may also be a text of that type.
 */
export type AnswerSpec =
  z.ZodType | null | { body?: z.ZodType; text?: string; description?: string; headers?: Record<string, string> };
export type Answers = Record<number, AnswerSpec>;

/** The status of a refusal, with texts for OpenAPI if it needs any. With `kept`, a repeat under the same key gets the refusal too. That is the default for an aggregate's. */
export type RefusalSpec = number | { status: number; title?: string; help?: string; kept?: boolean };

/** The schema of the body that an `AnswerSpec` describes. */
export type BodySchemaOf<Spec> = Spec extends z.ZodType ? Spec : Spec extends { body: infer Body } ? Body : undefined;

/** What a route answers with: one of its `answers`. */
export type Reply<Given = Answers> = {
  [Status in keyof Given]: {
    status: Status;
    /** `set-cookie` takes a list too. */
    headers?: Record<string, string | readonly string[]>;
    /** The version of the aggregate that the body shows. It goes into the `ETag`, which `If-Match` can then name. */
    version?: number;
  } & (BodySchemaOf<Given[Status]> extends z.ZodType
    ? {
        body:
          | DeepReadonly<z.output<BodySchemaOf<Given[Status]>>>
          | (Given[Status] extends { text: string } ? string : never);
      }
    : { body?: undefined });
}[keyof Given];

type DeepReadonly<Value> = Value extends string | number | Date | Uint8Array
  ? Value
  : Value extends object
    ? { readonly [Field in keyof Value]: DeepReadonly<Value[Field]> }
    : Value;

export type ParamsIn<Path> = Path extends `${string}{${infer Param}}${infer Rest}` ? Param | ParamsIn<Rest> : never;

/** A request that has passed the route's roles and schemas. */
export interface OwnRequest<Params = unknown, Query = unknown, Body = unknown> {
  params: Params;
  query: Query;
  body: Body;
  /** The usual headers and those that the route names, in lower case. */
  headers: Record<string, string | undefined>;
  /** The cookies by their names, if the route names `cookie` in its `headers`. */
  cookies: Record<string, string | undefined>;
  caller: RuleCaller;
  /** Returns 256 random bits for a new session or key, the same in all functions of this request. It needs `key: 'none'`. */
  secret(): string;
  /** When the caller stops waiting, in epoch milliseconds. */
  deadline: number;
  /** The ids to pass on with a call of another system. */
  requestId: string;
  traceparent?: string | undefined;
}

/** An aggregate that has events. */
export interface Found<State = unknown> {
  id: string;
  version: number;
  state: State;
}

export interface AggregateReader<State = unknown> {
  /** Reads an aggregate as the store holds it now; undefined if it has no events. */
  load(id: string): Promise<Found<State> | undefined>;
  /** Finds the aggregate that has a value of `unique`, written as that function returns it. */
  find(field: string, value: unknown): Promise<Found<State> | undefined>;
}

export interface SagaProgress<Input = unknown> {
  id: string;
  status: 'running' | 'completing' | 'compensating' | 'compensation-failed' | 'ended';
  outcome?: 'confirmed' | 'cancelled' | undefined;
  reason?: string;
  detail?: string;
  steps: string[];
  input: Input;
}

/** Runs a query. A list has 50 rows unless the page says otherwise. */
export type QueryReader<Input = unknown, Result = unknown> = (
  input: Input,
  page?: { limit?: number; offset?: number },
) => Promise<Result>;

/** What `use` gives for a part. */
export type ReaderOf<Used> = Used extends { kind: 'aggregate'; types?: { state: infer State } }
  ? AggregateReader<State>
  : Used extends { kind: 'saga'; types?: { input: infer Input } }
    ? { load(id: string): Promise<SagaProgress<Input> | undefined> }
    : Used extends { kind: 'query'; single: infer Single; types?: { input: infer Input; row: infer Row } }
      ? QueryReader<Input, Single extends true ? Row | undefined : Row[]>
      : Used extends Part<infer Value>
        ? Value
        : never;

export interface Lookups<Used = Usable> {
  use<Wanted extends Used>(part: Wanted): ReaderOf<Wanted>;
  /** Makes a UUID, which a simulation can replay. It begins with the time, so it is no secret. */
  newId(): string;
  /** The time in epoch milliseconds. */
  now(): number;
  /** The service's logger. Its lines name the request and its trace. */
  readonly logger: Logger;
}

type Deciding<C extends Contract, State, Decides> = {
  kind: 'aggregate';
  contract: C;
  types?: { state: State; decides: Decides };
};

/** The one write of a request: a command for an aggregate in `uses`, or the start or the cancellation of a saga there, or a reply to it. */
export type WriteTo<Used> =
  Used extends Deciding<infer C, unknown, infer Decides>
    ? ReturnType<C['commands'][Decides & keyof C['commands']]>
    : Used extends { kind: 'saga'; types?: { input: infer Input; names: infer Names } }
      ? | { start: Used; input: Input | (Names extends { sent: infer Sent } ? Sent : never) }
        | { cancel: Used; id: string }
        | { reply: Used; event: Named }
      : never;

/** A write that a hand-written part commits. The route's `answer` gets its `Result`. */
export interface PartWrite<Result = unknown> {
  /** The id of the thing that is changed. It becomes the correlation id of `lineage`. */
  id: string;
  /** Makes one append, and has no other effect: it also runs for a repeated request, whose append then fails. */
  commit(request: {
    lineage: Lineage;
    /** Throws unless `If-Match` allows this version to be changed. */
    checkVersion(version: number): void;
    /** Makes the answer from the result. The append must have the returned effects. */
    respond(result: Result): Pick<AppendEffects, 'response'>;
  }): Promise<unknown>;
  /** Makes the result again from the request's events, for a repeat whose answer a restore has lost. */
  recover?(events: [Envelope, ...Envelope[]]): Result | undefined;
}

/** Names a committed write. */
export interface Written {
  /** The id of the aggregate or saga. */
  id: string;
  /** The token that a view takes as `after`. */
  after: string;
}

/** Names a write to a saga. It has the outcome only if the request has waited for that. */
export interface SagaWritten extends Written {
  outcome?: 'confirmed' | 'cancelled';
  reason?: string;
  detail?: string;
}

/** What `answer` gets for a write. */
export type ResultOf<Used, Write> = Write extends PartWrite<infer Result> | TablesWrite<infer Result>
  ? Result
  : Write extends { type: infer Command }
    ? Used extends Deciding<infer C, infer State, infer Decides>
      ? Command extends Decides
        ? Written & Found<State> & { events: EventIn<C>[] }
        : never
      : never
    : Write extends object
      ? SagaWritten
      : undefined;

export interface OwnRouteOptions extends Omit<RouteOptions, 'shared'> {
  /** With `owner`: the parts of `uses` that have no owner. Without it, `true` says that its callers share all that the route reaches. */
  shared?: boolean | readonly Usable[];
  /** In the place of `owner`: says that the route's own functions keep each `caller` to the data that is theirs. */
  checksCaller?: boolean;
  /** Default: one that is made of the method and the path. Idempotency keys are kept under it. */
  operationId?: string;
  /** The route's tag in the OpenAPI document. Default: the service's name. */
  tag?: string;
  /** When there are too many requests, those of a lower priority are refused first. Default 0. */
  priority?: number;
  /** Further request headers that the gateway passes on. */
  headers?: readonly string[];
  /** Whether a write needs the header `Idempotency-Key`. With `none`, the header is ignored. Default: `optional`. */
  key?: 'optional' | 'required' | 'none';
  /** `false` says that the route's resource is not its aggregate, so a request with `If-Match` or `If-None-Match` is refused. A `PartWrite` needs `true`. */
  conditional?: boolean;
  /** The status for the code of each `Refusal`, and for general problems such as `request-invalid`. Default: 409 for a `Refusal`. */
  refusals?: Record<string, RefusalSpec>;
}

export interface OwnRouteDefinition<
  Request = OwnRequest,
  Used = Usable,
  Given = Answers,
  Write = unknown,
  Answered = Reply,
  Read = Reply,
> extends OwnRouteOptions {
  /** The statuses that the route answers with. An answer has only the fields of its schema. */
  answers: Given;
  /** Looks up what it needs, and returns the one write of the request, or nothing. It must have no effect itself. */
  write?(request: Request, context: Lookups<Used>): Write | Promise<Write>;
  /** Makes the answer to a write. It must be pure: it runs before the commit, and may run again for a repeated request, or with a saga's outcome. */
  answer?(
    written: ResultOf<Used, Write>,
    request: Request,
    context: Pick<Lookups<Extract<Used, { kind: 'settings' }>>, 'use' | 'logger'>,
  ): Answered;
  /** Answers from what it looks up. After a `write`, views and queries show that write, and `answer` counts if this fails or returns nothing. */
  read?(request: Request, context: Lookups<Used> & { written: WrittenBy<Used, Write> }): Read | Promise<Read>;
}

type WrittenBy<Used, Write> = Write extends PartWrite ? undefined : ResultOf<Used, Write>;

/** A route of `route(…)`, with its options checked. */
export interface OwnRoute extends OwnRouteDefinition<OwnRequest, Usable, Answers, object | undefined> {
  method: Method;
  path: string;
  operationId: string;
  roles: RouteSpec['roles'];
  uses: readonly Usable[];
  /** Its stack has the user's line, for the error of an answer that does not fit. */
  declaredAt: Error;
  params?: z.ZodObject | undefined;
  query?: z.ZodObject | undefined;
  body?: z.ZodType | undefined;
}
