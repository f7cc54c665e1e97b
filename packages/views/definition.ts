import type { Contract, DataOf, EventType } from '@tradewind/messages/contract.ts';
import type { z } from 'zod';

/** What a view's functions know of an event besides its data. */
export interface EventFacts {
  service: string;
  /** The name in its contract, such as `Held`. */
  type: string;
  stream: string;
  /** RFC 3339. */
  time: string;
}

/** Gives the row after an event. `undefined` means that there is no such row, as an argument and as the result. */
export type RowHandler<Row, Data> = (row: Row | undefined, data: Data, event: EventFacts) => Row | undefined;

type EventsOf<C extends Contract> = C extends Contract ? C['events'][keyof C['events']] : never;
type Qualified<E> = E extends EventType ? `${E['service']}.${E['type']}` : never;
type Unambiguous<E, All = E> = E extends EventType
  ? E['type'] extends Extract<Exclude<All, { service: E['service'] }>, EventType>['type']
    ? never
    : E['type']
  : never;

/** `rooms.Held`, and also `Held` unless two of the contracts have an event of that name. */
export type EventName<C extends Contract> = Qualified<EventsOf<C>> | Unambiguous<EventsOf<C>>;

type DataNamed<E, Name> = E extends EventType
  ? [Extract<Name, E['type'] | Qualified<E>>] extends [never]
    ? never
    : DataOf<E>
  : never;

/** The fields that every member of `Data` has, with a value of the type `Value`. */
type FieldsOf<Data, Value> = { [F in keyof Data & string]: Data[F] extends Value ? F : never }[keyof Data & string];

/** A value by which rows can be looked up. */
export type FieldValue = string | number | boolean;

/** The fields of a row that can be listed in `by`. */
export type LookupField<Row> = FieldsOf<Row, FieldValue | null | undefined>;

/** A field that all handled events have, or a function. If the function returns `undefined`, the event is skipped. */
type KeyOf<Data> = FieldsOf<Data, string | number> | ((data: Data, event: EventFacts) => string | number | undefined);

/** TypeScript resolves a conditional type before it checks a handler's body, so a literal such as 'pending' stays one. */
type HandlerOf<Schema, Data> = [Schema] extends [z.ZodType] ? RowHandler<z.output<Schema>, Data> : never;

export interface ViewDefinition<C extends Contract, Schema extends z.ZodObject, Name extends string, By> {
  /** The contracts whose events the view folds. */
  from: readonly C[];
  /** The schema of a row. Rows are stored as JSON. */
  row: Schema;
  /** Chooses the row that an event changes. */
  key: NoInfer<KeyOf<DataNamed<EventsOf<C>, Name>>>;
  /** Fields of the row that lists can be filtered by. Each has an index. */
  by?: readonly By[];
  /** Raise it when a handler, `key`, `row` or `by` changes: the view is then built again from the log. Default 1. */
  version?: number;
  /** A pure function for each event that changes a row. Other events are skipped. */
  on: { [N in Name]: HandlerOf<Schema, DataNamed<EventsOf<C>, N>> };
}

/** A definition without its types. */
export interface AnyDefinition {
  from: readonly Contract[];
  row: z.ZodObject;
  key: string | ((data: never, event: EventFacts) => unknown);
  by?: readonly string[];
  version?: number;
  on: Record<string, (row: never, data: never, event: EventFacts) => unknown>;
}
