import type { Contract, EventType } from '@tradewind/messages/contract.ts';
import type { DataNamed } from '../../parts/handled-events.ts';
import type { Part } from '../../parts/part.ts';
import type { ReadOptions } from '../../views/declared-view.ts';
import type { ViewedEvent } from '../../views/definition.ts';
import type { Tables } from '../definition.ts';

/** The metadata of an event that a projection's handler gets besides its data. */
export interface ProjectedEvent extends ViewedEvent {
  tenant: string | undefined;
}

export type Handler<Db, Data> = (db: Db, data: Data, event: ProjectedEvent) => PromiseLike<unknown> | undefined;

/** A projection's definition without its events. */
interface Filling<Db> {
  /** The service's tables. */
  into: Tables<Db>;
  /** The names of the tables that the handlers write. They belong to the projection: a rebuild empties them. */
  fills: readonly string[];
  /** Raise it when a handler changes: the tables are then emptied, and filled again from the log. Default 1. */
  version?: number;
  /** Raise it in the place of `version` to say that a change of the code leaves the stored rows right. Default 0. */
  revision?: number;
  /**
   * Removes a person's data from the tables, possibly more than once. Only with this function may the handlers read
   * personal fields, which are then in clear in the tables and in their backups.
   */
  erase?(db: NoInfer<Db>, id: string): PromiseLike<unknown>;
  /**
   * With `retention`: how the rows of a saga or an aggregate go, by its `SERVICE.NAME`. `key` is the field with its id. A rebuild
   * calls `remove` after each event that has outlived it. With `never`, rows outlive their events.
   */
  expiresWith?:
    Record<`${string}.${string}`, { key: string; remove(db: NoInfer<Db>, id: string): PromiseLike<unknown> }> | 'never';
}

export interface ProjectionDefinition<Db, C extends Contract, Name extends string> extends Filling<Db> {
  /** The contracts whose events the projection reads. */
  from: readonly C[];
  /** A function for each event that changes the tables. Other events are skipped. */
  on: { [N in Name]: Handler<NoInfer<Db>, DataNamed<C, N>> };
}

export interface AnyDefinition<Db = unknown> extends Filling<Db> {
  from: readonly Contract[];
  on: Record<string, Handler<never, never>>;
}

/** What a query needs of a running projection. */
export interface Freshness {
  /** Waits until the tables show the writes of `after`. @throws CodedError `view-behind` */
  awaitWrites(options: ReadOptions): Promise<void>;
  /** Returns a number that changes whenever the tables are emptied. @throws CodedError `view-rebuilding` unless they are whole */
  currentBuild(): Promise<number>;
}

/** A declared projection. It is a part of a service, and a source for `query`. */
export interface Projection<Db = unknown> extends Part<Freshness, never> {
  readonly kind: 'projection';
  readonly name: string;
  readonly version: number;
  readonly revision: number;
  /** Its stack has the line that declares the projection. */
  readonly declaredAt: Error;
  readonly definition: AnyDefinition<Db>;
  readonly handlers: readonly { event: EventType; handle: Handler<never, never> }[];
  readonly topics: readonly string[];
}

export function isProjection(part: { kind: string }): part is Projection {
  return part?.kind === 'projection' && 'handlers' in part;
}
