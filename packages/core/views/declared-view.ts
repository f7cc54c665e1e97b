import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { z } from 'zod';
import type { ReadWait } from '../http/pending-read.ts';
import type { Readable } from '../http/route.ts';
import type { Part } from '../parts/part.ts';
import { storedNameOf } from '../parts/stored-names.ts';
import type { DurationDefinition, FieldValue, Replaced, TotalsDefinition } from './definition.ts';
import type { Fold } from './fold/fold.ts';
import type { Indexes } from './indexes/indexes.ts';
import type { Column } from './indexes/kinds.ts';

export type AnyRow = Record<string, unknown>;

/** The types of what a view declares in `sort`, `search` and `totals`. */
export interface Queries {
  sort: string;
  search: string;
  totals: Record<string, TotalsDefinition>;
}

/** A declared view. It is a part of a service, and a target for `get`. */
export interface View<Row = AnyRow, By extends string = string, Q extends Queries = Queries>
  extends Part<ViewReader<Row, By, Q>, never>, Readable<Row> {
  readonly kind: 'view';
  readonly name: string;
  readonly storedAs: string;
  readonly version: number;
  readonly revision: number;
  /** Its stack has the line that declares the view. */
  readonly declaredAt: Error;
  readonly row: z.ZodObject;
  /** The name of the field that is the key, unless a function makes the key. */
  readonly keyField: string | undefined;
  readonly by: readonly string[];
  readonly indexes: Indexes;
  /** The columns that SQL can read, if the view has the option `sql`. */
  readonly columns: Column[] | undefined;
  /** The view's totals by their names. Each is a target for `get`. */
  readonly totals: {
    readonly [Name in keyof Q['totals']]: ViewTotals<Total<Row, Q['totals'][Name]>, GroupField<Q['totals'][Name]>>;
  };
  readonly durations: Record<string, DurationDefinition>;
  readonly replaces: Replaced | undefined;
  readonly fold: Fold;
  /**
   * Returns what an event would make of a row, and stores nothing. An event without a handler leaves the row as it is.
   * @throws CodedError `view-fold-failed` · `view-row-invalid` · `view-key-invalid` · `message-from-the-future`
   */
  evolve(row: Row | undefined, event: Envelope): Row | undefined;
}

/** A phantom field that is never set. The typed client tells by it whether a path names one row or a list. */
export interface ViewTypes<Row, By, Key> {
  readonly types?: { row: Row; by: By; key: Key };
}

/** One of the `totals` of a view, as a target for `get`. */
export interface ViewTotals<Item = unknown, By extends string = string> extends Readable {
  readonly kind: 'totals';
  readonly name: string;
  /** The fields that form a group. */
  readonly by: readonly By[];
  /** The schema of one group. */
  readonly item: z.ZodType<Item>;
}

type GroupField<Totals extends TotalsDefinition> = Totals['by'][number];

/** One group: the values that form it, with null for a missing one, the number of its rows, and their sums. */
export type Total<Row, Totals extends TotalsDefinition> = GroupValues<Row, GroupField<Totals>> & {
  count: number;
  sum: Record<Totals extends { sum: readonly (infer Field extends string)[] } ? Field : never, number>;
};

type GroupValues<Row, Fields> = string extends Fields
  ? unknown
  : { [Field in Fields & keyof Row]: Exclude<Row[Field], undefined> | (undefined extends Row[Field] ? null : never) };

/**
 * Reads a view's rows; other parts get it from `context.use(view)`. Its methods throw CodedError `view-behind`,
 * `view-rebuilding` and `view-unavailable` (all canRetry).
 */
export interface ViewReader<Row = AnyRow, By extends string = string, Q extends Queries = Queries> {
  get(key: string | number, options?: ReadOptions<By> & Until<Row | undefined>): Promise<Row | undefined>;
  /** Lists rows, by default in the order of their keys. @throws RangeError if no declared index serves the query */
  list(options?: ListOptions<By, Row, Q> & Until<Page<Row>>): Promise<Page<Row>>;
  /**
   * Lists the groups of one of the view's `totals`.
   * @throws RangeError if `where` skips one of their first fields · CodedError `sum-too-large` beyond 2^53
   */
  totals<Name extends keyof Q['totals'] & string>(
    name: Name,
    options?: PageOptions<GroupField<Q['totals'][Name]>>,
  ): Promise<Page<Total<Row, Q['totals'][Name]>>>;
}

export interface ReadOptions<By extends string = string> {
  /** Returns only rows that have these field values. */
  where?: { [Field in By]?: FieldValue | undefined };
  /** The token of a write that the result must include, for read-your-writes. */
  after?: string | undefined;
  /** Epoch milliseconds at which to stop waiting for `after` or `until`, if that is before the usual limit. */
  deadline?: number;
  /** Set if the gateway does the waiting for `after`. */
  wait?: ReadWait | undefined;
}

export interface Until<Result> {
  /** Waits until the result passes this test, for as long as `after` would wait. */
  until?(this: void, result: Result): boolean;
}

export interface PageOptions<By extends string = string> extends ReadOptions<By> {
  /** The `nextCursor` of the previous page. */
  cursor?: string | undefined;
  /** The most rows to return. Default 50. */
  limit?: number;
}

export interface ListOptions<
  By extends string = string,
  Row = AnyRow,
  Q extends Queries = Queries,
> extends PageOptions<By> {
  /** A field of the view's `sort`, with `-` before it for descending order. */
  sort?: Q['sort'] | `-${Q['sort']}` | undefined;
  /** Bounds for one field of the view's `sort`. The list is then sorted by that field. */
  range?: { [Field in Q['sort']]?: Bounds<BoundOf<Row, Field>> | undefined };
  /** Returns only rows in which each of these words begins a word of a field of the view's `search`. */
  search?: TextFor<Q['search']> | undefined;
}

/** Above, at or above, below, and at or below. */
export type Bounds<Value = string | number> = { [Bound in 'gt' | 'gte' | 'lt' | 'lte']?: Value | undefined };

type BoundOf<Row, Field> = string extends Field
  ? string | number
  : NonNullable<Row[Field & keyof Row]> extends number
    ? number
    : string;

/** Any text if the view has a searched field, and otherwise nothing. */
type TextFor<Searched> = Searched extends string ? string : never;

/** The query parameters of the route that lists a view, or one of its totals. */
export type QueryOf<Target> =
  Target extends ViewTotals<unknown, infer By>
    ? Filters<By>
    : Target extends Part<ViewReader<infer Row, infer By, infer Q>, never>
      ? Filters<By> &
          Pick<ListOptions<By, Row, Q>, 'sort' | 'search'> & {
            [Field in Q['sort'] as `${Field}.${keyof Bounds}`]?: BoundOf<Row, Field> | undefined;
          }
      : never;

type Filters<By extends string> = NonNullable<ReadOptions<By>['where']> &
  Pick<PageOptions, 'after' | 'cursor' | 'limit'>;

export interface Page<Row> {
  items: Row[];
  /** The cursor of the next page; absent on the last page. */
  nextCursor?: string;
}

export function isView(part: { kind: string }): part is View {
  return part.kind === 'view';
}

/** Returns the consumer group of one version of a view. Its records are parked under the same name. */
export function groupOf(service: string, view: { name: string; storedAs?: string; version: number }): string {
  return `${service}.view.${storedNameOf(view)}.v${view.version}`;
}
