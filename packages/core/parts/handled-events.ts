import { nameOf, type Contract, type DataOf, type EventType } from '@tradewind/messages/contract.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

/** The metadata of an event that the functions of a view or an invariant get besides its data. */
export interface EventFacts {
  service: string;
  /** The event's name in its contract, such as `Held`. */
  type: string;
  stream: string;
  /** When the event happened, in RFC 3339 format. */
  time: string;
}

type EventsOf<C extends Contract> = C extends Contract ? C['events'][keyof C['events']] : never;
type Qualified<E> = E extends EventType ? `${E['service']}.${E['type']}` : never;
type Unambiguous<E, All = E> = E extends EventType
  ? E['type'] extends Extract<Exclude<All, { service: E['service'] }>, EventType>['type']
    ? never
    : E['type']
  : never;

/** The name by which a handler refers to an event: `rooms.Held`, or just `Held` if that is unambiguous. */
export type EventName<C extends Contract> = Qualified<EventsOf<C>> | Unambiguous<EventsOf<C>>;

type DataWithName<E, Name> = E extends EventType
  ? [Extract<Name, E['type'] | Qualified<E>>] extends [never]
    ? never
    : DataOf<E>
  : never;

/** The data types of those events in the contracts `C` that have one of the names `Name`. */
export type DataNamed<C extends Contract, Name> = DataWithName<EventsOf<C>, Name>;

/** The fields that every member of `Data` has, with a value of the type `Value`. */
export type FieldsOf<Data, Value> = {
  [F in keyof Data & string]: Data[F] extends Value ? F : never;
}[keyof Data & string];

/**
 * Pairs each handler of `on` with the event that it names.
 * @param subject the declaring part, for error messages, such as `the view status`.
 * @throws CodedError `declaration-invalid`
 */
export function handledEvents<Handle>(
  subject: string,
  from: readonly Contract[],
  on: Record<string, Handle>,
): { event: EventType; handle: Handle }[] {
  const offered = [...new Set(from)].flatMap(({ events }) => Object.values(events));
  const handled = Object.entries(on).map(([name, handle]) => {
    if (typeof handle !== 'function') refuseDeclaration(`${subject} needs a function for ${name}`);
    return { event: findEvent(subject, name, offered), handle };
  });
  const repeated = findRepeated(handled.map(({ event }) => nameOf(event)));
  if (repeated) refuseDeclaration(`${subject} has two handlers for ${repeated}`);
  return handled;
}

function findEvent(subject: string, name: string, offered: EventType[]): EventType {
  const [event, other] = offered.filter((each) => each.type === name || nameOf(each) === name);
  if (!event) refuseDeclaration(`${subject} handles ${name}, which is not an event of the contracts in its "from"`);
  if (other) refuseDeclaration(`${name} is ambiguous in ${subject}: write '${nameOf(event)}' or '${nameOf(other)}'`);
  return event;
}
