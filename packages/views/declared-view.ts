import type { Part } from '@tradewind/declaration/part.ts';
import type { Readable } from '@tradewind/declaration/routes/route.ts';
import { storedNameOf } from '@tradewind/declaration/stored-names.ts';
import type { z } from 'zod';
import type { FieldValue } from './definition.ts';
import type { Fold } from './fold/fold.ts';

export type AnyRow = Record<string, unknown>;

/** A declared view. It is a part of a service, and a target for `get`. */
export interface View<Row = AnyRow, By extends string = string> extends Part<ViewReader<Row, By>, never>, Readable {
  readonly kind: 'view';
  readonly name: string;
  readonly storedAs: string;
  readonly version: number;
  readonly row: z.ZodObject;
  /** The name of the field that is the key, unless a function makes the key. */
  readonly keyField: string | undefined;
  readonly by: readonly string[];
  readonly fold: Fold;
}

/**
 * Reads a view's rows; other parts get it from `context.use(view)`. Its methods throw CodedError `view-behind`,
 * `view-rebuilding` and `view-unavailable` (all canRetry).
 */
export interface ViewReader<Row = AnyRow, By extends string = string> {
  get(key: string | number, options?: ReadOptions<By>): Promise<Row | undefined>;
  /** Lists rows in the order of their keys. */
  list(options?: ListOptions<By>): Promise<Page<Row>>;
}

export interface ReadOptions<By extends string = string> {
  /** Returns only rows that have these field values. */
  where?: { [Field in By]?: FieldValue | undefined };
  /** The token of a write that the result must include, for read-your-writes. */
  after?: string | undefined;
  /** Epoch milliseconds at which to stop waiting for `after`, if that is before the usual limit. */
  deadline?: number;
}

export interface ListOptions<By extends string = string> extends ReadOptions<By> {
  /** The `nextCursor` of the previous page. */
  cursor?: string | undefined;
  /** The most rows to return. Default 50. */
  limit?: number;
}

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
