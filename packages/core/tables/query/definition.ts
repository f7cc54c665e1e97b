import type { z } from 'zod';
import type { Readable } from '../../http/route.ts';
import type { RuleCaller } from '../../http/spec.ts';
import type { Tables } from '../definition.ts';
import type { Projection } from '../projection/definition.ts';

export interface QueryContext {
  caller: RuleCaller;
  /** For a list: pass both to your statement. If `run` reads neither, it returns all rows, and the page is cut from them. */
  limit: number;
  offset: number;
}

/** A value as a driver may give it for a schema: a time as a `Date`, a number as a bigint or a text, and nothing as null. */
type FromSql<Value> = Value extends undefined
  ? null | undefined
  : Value extends number
    ? Value | bigint | string
    : Value extends string
      ? string | Date | bigint
      : Value extends object
        ? { [Field in keyof Value]: FromSql<Value[Field]> }
        : Value;

type Found<Schema> = FromSql<z.input<Schema>>;
type Rows<Schema> = readonly Found<Schema>[] | { rows: readonly Found<Schema>[] };

export interface QueryDefinition<Db, Input, Row, Single> {
  /** The projections whose tables the query reads. If it reads none, the service's tables. */
  from: Projection<Db> | readonly Projection<Db>[] | Tables<Db>;
  /** The parameters of the path and of the query string. */
  input?: Input;
  /** The schema of a row. The answer leaves out the fields that it lacks. */
  row: Row;
  /** With `true`, the answer is one row, or 404. Default: it is a page of rows. */
  single?: Single;
  /**
   * The field of `input` with the id that the rows are about. A stream of the query is then not read again after a route's
   * write that is about another id. Default: it is read again after each write.
   */
  about?: NoInfer<keyof z.output<Input> & string>;
  /** Reads the rows, in a read-only transaction of the request's tenant. A list needs an order in which no rows tie. */
  run(
    db: NoInfer<Db>,
    input: NoInfer<z.output<Input>>,
    context: QueryContext,
  ): NoInfer<PromiseLike<Single extends true ? Rows<Row> | Found<Row> | null | undefined : Rows<Row>>>;
}

/** A declared query. It is a target for `get`. */
export interface Query<Input = unknown, Row = unknown, Single extends boolean = boolean> extends Readable<Row> {
  readonly kind: 'query';
  readonly name: string;
  readonly tables: Tables;
  readonly projections: readonly Projection[];
  readonly input: z.ZodObject;
  readonly row: z.ZodObject;
  readonly single: Single;
  readonly about: string | undefined;
  run(db: unknown, input: unknown, context: QueryContext): PromiseLike<unknown>;
  /** A phantom field that is never set. The typed client reads the types from it. */
  readonly types?: { input: Input; row: Row };
}

/** The parameters that the route of a query has besides its input. */
export type QueryOptions<Single> = { after?: string | undefined } & (Single extends true
  ? unknown
  : { cursor?: string | undefined; limit?: number | undefined });
