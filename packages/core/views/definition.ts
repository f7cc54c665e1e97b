import type { Contract } from '@tradewind/messages/contract.ts';
import type { z } from 'zod';
import type { DataNamed, EventFacts, FieldsOf } from '../parts/handled-events.ts';
import type { Renamable } from '../parts/stored-names.ts';
import type { ExpiresWith } from '../retention/expires-with.ts';

/** The metadata of an event that the functions of a view get besides its data. */
export interface ViewedEvent extends EventFacts {
  /**
   * The principal that caused the event: `customer:ID`, `operator:ID`, `service:NAME`, `anonymous`, `system` or
   * `unknown`.
   */
  by: string;
  /** The event's number in its stream, from 1. */
  version: number;
  id: string;
  /** The id of the message or request that caused the event. */
  causationId: string;
  /** The type with which the event was stored, such as `tradewind.rooms.held.v1`. */
  wireType: string;
}

/** Gives the row after an event. `undefined` means that there is no such row, as an argument and as the result. */
export type RowHandler<Row, Data> = (row: Row | undefined, data: Data, event: ViewedEvent) => Row | undefined;

/** A value by which rows can be looked up. */
export type FieldValue = string | number | boolean;

/** The fields of a row that can be listed in `by`. */
export type LookupField<Row> = FieldsOf<Row, FieldValue | null | undefined>;

/** The fields of a row that can be listed in `sort`. */
export type SortField<Row> = FieldsOf<Row, string | number | null | undefined>;

/** The fields of a row that can be listed in `search`. */
export type TextField<Row> = FieldsOf<Row, string | readonly string[] | null | undefined>;

/** Counts rows, and sums fields of them, in groups. */
export interface TotalsDefinition<By = string, Sum = string> {
  /** The fields whose values form a group. The first ones can filter. With none, all rows are one group. */
  by: readonly By[];
  /** Fields with whole numbers to sum in each group. */
  sum?: readonly Sum[];
}

/** The `totals` that a view with this row can declare. */
export type TotalsOf<Row> = Record<
  string,
  TotalsDefinition<LookupField<Row>, FieldsOf<Row, number | null | undefined>>
>;

/** A histogram of the seconds between two times of a row. Each row counts when it first has both. */
export interface DurationDefinition<Field = string> {
  from: Field;
  to: Field;
  /** A field that is a `z.enum`, which becomes a label. */
  by?: Field;
  help?: string;
  /** The upper bounds of the buckets, in seconds. Default: from 0.1 s to a day. */
  buckets?: readonly number[];
}

/** A hand-written read model in the service's database. The three queries are SQL, and read one snapshot. */
export interface Replaced {
  /** One of its tables. In a database without that table, the view is built from the log. */
  table: string;
  /** Its consumer group, whose parked records the view takes over. */
  group: string;
  /** Selects the view's rows: `key`, and `row` as JSON. */
  rows: string;
  /** Selects the last event that those rows have of each stream: `service`, `stream` and `version`. */
  streams: string;
  /** Selects the next offset to read in each partition: `topic`, `partition` and `next`. */
  positions: string;
}

/**
 * Selects an event's row key: a field that all handled events have, or a function. If that returns `undefined`, the
 * event is skipped.
 */
type KeyOf<Data> =
  FieldsOf<Data, string | number | undefined> | ((data: Data, event: ViewedEvent) => string | number | undefined);

/**
 * The type of a view's handler. The conditional type is resolved before the handler's body is checked, which keeps a
 * literal such as 'pending' from widening to string.
 */
type HandlerOf<Schema, Data> = [Schema] extends [z.ZodType] ? RowHandler<z.output<Schema>, Data> : never;

export interface ViewDefinition<
  C extends Contract,
  Schema extends z.ZodObject,
  Name extends string,
  By,
  Sort = never,
  Search = never,
  Totals = Record<never, never>,
  Appends = boolean,
> extends Renamable {
  /** The contracts whose events the view folds. */
  from: readonly C[];
  /** The schema of a row. Rows are stored as JSON. */
  row: Schema;
  /** Chooses the row that an event changes. */
  key: NoInfer<KeyOf<DataNamed<C, Name>>>;
  /**
   * Makes each event add an entry under its key, in the place of changing a row. A handler then gets no row, and returns the entry.
   * `key` must name a field of the events and of `row`, and is the only filter of lists.
   */
  appends?: Appends;
  /** Fields of the row that lists can be filtered by. Each has an index. */
  by?: readonly By[];
  /** Fields that lists can be sorted by, in both directions, and limited to a range of. */
  sort?: readonly Sort[];
  /** Fields whose words lists can be searched for. */
  search?: readonly Search[];
  /** Counts and sums by group, each under a name. They are kept up to date with the rows. */
  totals?: Totals;
  /** Histograms for Prometheus, each under the name of its metric. */
  durations?: NoInfer<Record<string, DurationDefinition<FieldsOf<z.output<Schema>, string | null | undefined>>>>;
  /** The hand-written read model whose rows the view begins with, in the place of reading the log from its start. */
  replaces?: Replaced;
  /** Whether SQL can read the rows, as `readable.NAME` with a column for each field that is not personal. */
  sql?: boolean;
  /**
   * The view's version. Raise it when a handler, `key`, `row` or an index changes: the view is then built again from the
   * log. Default 1.
   */
  version?: number;
  /** Raise it in the place of `version` to say that a change of the code leaves the stored rows right. Default 0. */
  revision?: number;
  /** With `retention`: the saga or aggregate whose id is the key, and with which a row goes. With `never`, rows outlive their events. */
  expiresWith?: ExpiresWith | 'never';
  /** A pure function for each event that changes a row. Other events are skipped. */
  on: { [N in Name]: HandlerOf<Schema, DataNamed<C, N>> };
}

/** A view's definition without its type parameters. */
export interface AnyDefinition extends Renamable {
  from: readonly Contract[];
  row: z.ZodObject;
  key: string | ((data: never, event: ViewedEvent) => unknown);
  appends?: boolean;
  by?: readonly string[];
  sort?: readonly string[];
  search?: readonly string[];
  totals?: Record<string, TotalsDefinition>;
  durations?: Record<string, DurationDefinition>;
  replaces?: Replaced;
  sql?: boolean;
  version?: number;
  revision?: number;
  expiresWith?: ExpiresWith | 'never';
  on: Record<string, (row: never, data: never, event: ViewedEvent) => unknown>;
}
